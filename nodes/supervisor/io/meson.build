supervisor_sources += files(
  'control.c',
  'descriptors.c',
  'epoll.c',
  'io.c',
  'pipes.c',
  'poll.c',
  'splice.c',
)
