supervisor_sources += files(
  'exec.c',
  'futex.c',
  'proc.c',
  'processes.c',
  'signals.c',
  'system.c',
  'time.c',
  'timers.c',
)
