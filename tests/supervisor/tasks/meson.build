probe_sources += files('probe_jobs.c', 'probe_processes.c', 'probe_settings.c')
supervisor_tests += files('test_tasks.c')
