supervisor_sources += files(
  'descriptors.c',
  'epoll.c',
  'io.c',
  'pipes.c',
  'poll.c',
)
