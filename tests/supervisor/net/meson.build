probe_sources += files('probe_messages.c', 'probe_peers.c', 'probe_sockets.c')
supervisor_tests += files('test_net.c')
