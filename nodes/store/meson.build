nodes_sources += files('agreement.c', 'journal.c', 'lost.c', 'replica.c', 'rows.c', 'sessions.c', 'store.c')
