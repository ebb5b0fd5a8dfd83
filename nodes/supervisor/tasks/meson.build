supervisor_sources += files(
  'accounts.c',
  'exec.c',
  'futex.c',
  'proc.c',
  'processes.c',
  'signals.c',
  'system.c',
  'time.c',
  'timers.c',
)
