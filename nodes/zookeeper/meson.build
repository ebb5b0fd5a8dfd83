nodes_kinds += ['zookeeper']
nodes_sources += files(
  'checks.c',
  'client.c',
  'election.c',
  'follower.c',
  'history.c',
  'journal.c',
  'leader.c',
  'protocol.c',
  'requests.c',
  'server.c',
  'sessions.c',
  'settings.c',
  'tree.c',
  'watches.c',
  'wire.c',
  'workload.c',
)
