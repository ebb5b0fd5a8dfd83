supervisor_sources += files(
  'network.c',
  'socket_options.c',
  'sockets.c',
)
