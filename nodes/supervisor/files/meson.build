supervisor_sources += files(
  'files.c',
  'locks.c',
  'memory.c',
  'paths.c',
  'ties.c',
)
