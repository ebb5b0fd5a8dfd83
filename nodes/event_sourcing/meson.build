nodes_kinds += ['accounts', 'event_store', 'projection']
nodes_sources += files('accounts.c', 'checks.c', 'event_store.c', 'projection.c', 'subscription.c')
