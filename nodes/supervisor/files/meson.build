supervisor_sources += files(
  'attributes.c',
  'files.c',
  'inotify.c',
  'locks.c',
  'memory.c',
  'open.c',
  'paths.c',
  'segments.c',
  'status.c',
  'syncs.c',
  'ties.c',
)
