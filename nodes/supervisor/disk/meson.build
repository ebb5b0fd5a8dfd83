supervisor_sources += files(
  'bytes.c',
  'disk.c',
  'journal.c',
  'mapped.c',
  'names.c',
  'pages.c',
  'power.c',
  'real.c',
  'sync.c',
  'tree.c',
  'volumes.c',
  'walk.c',
)
