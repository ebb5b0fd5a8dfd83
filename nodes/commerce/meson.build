nodes_kinds += ['shop', 'warehouse', 'billing', 'session_service']
nodes_sources += files('billing.c', 'checks.c', 'coordinator.c', 'sessions.c', 'shop.c', 'warehouse.c')
