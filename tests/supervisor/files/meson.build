probe_sources += files('probe_details.c', 'probe_files.c')
supervisor_tests += files('test_files.c')
