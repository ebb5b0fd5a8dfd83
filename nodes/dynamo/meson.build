nodes_kinds += ['dynamo', 'pbs_probe']
nodes_sources += files(
  'checks.c',
  'configuration.c',
  'coordinator.c',
  'dynamo.c',
  'object.c',
  'operations.c',
  'pbs_check.c',
  'pbs_probe.c',
  'repair.c',
  'replica.c',
  'ring.c',
)
