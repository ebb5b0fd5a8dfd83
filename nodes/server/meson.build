if not get_option('core_only') # Nothing but Linux on the machine itself has processes.
  nodes_kinds += ['server']
  nodes_sources += files(
    'adapter.c',
    'catches_up.c',
    'etcd/etcd.c',
    'etcd/leases.c',
    'etcd/revisions.c',
    'etcd/watches.c',
    'extensions.c',
    'kind.c',
    'log_lines.c',
    'lost_writes.c',
    'operations.c',
    'panics.c',
    'placeholders.c',
    'product.c',
    'rules.c',
    'server.c',
    'starts_again.c',
  )
endif
