nodes_kinds += ['primary_backup', 'failover_monitor']
nodes_sources += files(
  'backup.c',
  'checks.c',
  'configuration.c',
  'lease.c',
  'log.c',
  'monitor.c',
  'primary.c',
  'primary_backup.c',
)
