nodes_sources += files('agreement.c', 'journal.c', 'replica.c', 'sessions.c', 'store.c')
