if not get_option('core_only') # Nothing but Linux on the machine itself has processes.
  nodes_kinds += ['process', 'services']
  nodes_sources += files(
    'body.c',
    'consumers.c',
    'dialect.c',
    'logs_checks.c',
    'overwrites.c',
    'process.c',
    'requests.c',
    'services.c',
    'table.c',
    'topology.c',
    'workloads.c',
    'workloads_checks.c',
  )

  # Preloaded into the programs, which know nothing of sanitizers: held by ours as bytes.
  process_shim = shared_module('process_shim', 'preload/shim.c', name_prefix: '',
    include_directories: root_inc, override_options: ['b_sanitize=none', 'b_coverage=false', 'b_lto=false'])
  process_shim_c = custom_target('process_shim_c', input: process_shim, output: 'process_shim.c',
    command: [find_program('preload/embed.py'), '@OUTPUT@', '@INPUT@'])

  # What talks to the machine, outside of the ban on clocks and the like.
  process_host = static_library('process_host', 'host.c', 'preload/child.c', 'preload/tasks.c',
    process_shim_c, include_directories: root_inc)
  nodes_libraries += [declare_dependency(link_with: process_host), dependency('libcjson')]
endif
