if not get_option('core_only')
  nodes_kinds += ['service', 'test']
  nodes_libraries += dependency('expat')
  nodes_sources += files(
    'container.c',
    'failures.c',
    'health.c',
    'junit.c',
    'kinds.c',
    'peers.c',
    'service.c',
    'test.c',
    'verdict.c',
  )
endif
