supervisor_sources += files(
  'bytes.c',
  'disk.c',
  'names.c',
  'tree.c',
)
