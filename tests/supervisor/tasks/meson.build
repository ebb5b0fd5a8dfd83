probe_sources += files('probe_processes.c')
supervisor_tests += files('test_tasks.c')
