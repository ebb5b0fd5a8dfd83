supervisor_sources += files(
  'proc.c',
  'proc_machine.c',
  'proc_maps.c',
  'proc_process.c',
)
