probe_sources += files('probe_sockets.c')
supervisor_tests += files('test_net.c')
