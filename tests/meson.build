# One Criterion program for each module, named after it: tests/test_MODULE.c.
criterion_dep = dependency('criterion', required: not get_option('core_only'))
# What several tests share: plans built by hand, histories, and the brute-force judges.
support_dep = declare_dependency(dependencies: sim_dep, link_with: static_library('support',
  'definitions.c', 'histories.c', 'plans.c', 'txn_database.c', 'txn_definitions.c', 'txns.c',
  dependencies: [sim_dep, criterion_dep], build_by_default: false))
# Allocations counted, or made to fail.
allocations_dep = declare_dependency(sources: files('allocations.c'),
  link_args: ['-Wl,--wrap=malloc', '-Wl,--wrap=calloc', '-Wl,--wrap=realloc', '-Wl,--wrap=free'])
test_modules = {
  'base': [sim_dep],
  'rng': [sim_dep],
  'fixed': [sim_dep],
  'dist': [sim_dep],
  'dist_limits': [sim_dep],
  'linearizable': [support_dep],
  'trees': [sim_dep],
  'sequential': [support_dep],
  'causal': [support_dep],
  'staleness': [support_dep],
  'versions_behind': [support_dep],
  'guarantees': [support_dep],
  'implications': [support_dep],
  'rows': [sim_dep],
  'net': [support_dep],
  'net_limits': [support_dep],
  'stream': [support_dep],
  'stream_linux': [support_dep],
  'stream_faults': [support_dep],
  'host': [support_dep],
  'many': [support_dep],
  'calls': [support_dep],
  'client': [support_dep],
  'measures': [support_dep],
  'script': [support_dep],
  'world': [support_dep],
  'world_trace': [support_dep],
  'reseed': [support_dep],
  'queue': [sim_dep],
  'arena': [sim_dep],
  'clock': [sim_dep],
  'disk': [sim_dep],
  'check': [sim_dep],
  'check_commit': [sim_dep],
  'check_apply': [sim_dep],
  'check_log': [sim_dep],
  'check_disruption': [sim_dep],
  'check_read': [sim_dep],
  'check_config': [sim_dep],
  'check_snapshot': [sim_dep],
  'check_consistency': [support_dep, allocations_dep],
  'convergence': [support_dep],
  'fault': [sim_dep],
  'scale': [sim_dep],
  'partition': [sim_dep],
  'swarm': [sim_dep],
  'bank': [sim_dep],
  'txn': [support_dep],
  'txn_brute': [support_dep],
  'log': [sim_dep],
  'log_random': [sim_dep],
  'kv': [nodes_dep],
  'raft': [nodes_dep],
  'raft_election': [nodes_dep],
  'raft_transfer': [nodes_dep],
  'raft_flow': [nodes_dep],
  'raft_membership': [nodes_dep],
  'raft_read': [nodes_dep],
  'raft_storage': [nodes_dep],
  'raft_snapshot': [nodes_dep],
}
# Meson has malloc fill what it gives; a world's arena is large and mostly untouched.
tests_env = environment({'MALLOC_PERTURB_': '0'})
if not get_option('core_only')
  tests_env.set('FALLACY', fallacy_exe.full_path())
  test_modules += {
    'knobs': [scenarios_dep],
    'process': [scenarios_dep],
  'loader': [scenarios_dep],
    'loader_alloc': [scenarios_dep, allocations_dep],
    'loader_errors': [scenarios_dep],
    'plan': [scenarios_dep],
    'write': [scenarios_dep],
    'shrink': [scenarios_dep],
    'shrink_command': [declare_dependency(include_directories: root_inc)],
    'units': [scenarios_dep],
    'edn': [reports_dep],
    'formats': [reports_dep],
    'jepsen_files': [reports_dep],
    'formats_round_trip': [reports_dep, support_dep],
    'jepsen_log': [reports_dep],
    'jepsen_txn': [reports_dep],
    'rows_txn': [scenarios_dep],
    'catalogue': [scenarios_dep],
    'snapshots': [scenarios_dep],
    'cli': [declare_dependency(include_directories: root_inc)],
    'confirm': [declare_dependency(include_directories: root_inc)],
    'bounds': [declare_dependency(include_directories: root_inc)],
    'lab': [scenarios_dep],
    'ladder': [declare_dependency(include_directories: root_inc)],
    'course': [declare_dependency(include_directories: root_inc)],
    'ordering': [scenarios_dep],
    'merge': [declare_dependency(include_directories: root_inc)],
    'cli_page': [declare_dependency(include_directories: root_inc)],
    'cli_json': [declare_dependency(include_directories: root_inc)],
    'cli_files': [declare_dependency(include_directories: root_inc)],
    'cli_stop': [declare_dependency(include_directories: root_inc)],
    'libraft': [declare_dependency(dependencies: [scenarios_dep] + nodes_libraries,
      compile_args: nodes_libraries.length() > 0 ? ['-DFALLACY_LIBRAFT'] : [])],
    'bugs': [scenarios_dep],
    'runner': [scenarios_dep, support_dep],
    'check_storm': [scenarios_dep, support_dep],
    'orders': [scenarios_dep],
    'services': [scenarios_dep],
    'own_checks': [scenarios_dep],
    'kafka_traces': [nodes_dep, cjson_dep],
    'kafka_questions': [scenarios_dep],
    'kafka_bugs': [scenarios_dep],
  'kafka_brokers': [scenarios_dep],
  'check_promises': [scenarios_dep],
    'kafka_assignors': [nodes_dep],
    'kafka_guarantees': [scenarios_dep],
    'kafka_clients': [scenarios_dep],
    'kafka_capture': [scenarios_dep],
    'kafka_cluster': [scenarios_dep],
    'own_operations': [scenarios_dep],
    'cap_stores': [scenarios_dep],
    'dynamo_objects': [nodes_dep, cjson_dep],
    'zookeeper': [scenarios_dep],
    'kafka_zookeeper': [scenarios_dep],
    'objects': [scenarios_dep],
    'recording': [scenarios_dep],
    'recording_damage': [scenarios_dep],
    'recording_reading': [scenarios_dep],
    'election_figures': [scenarios_dep],
    'raft_thin_line': [scenarios_dep],
    'liveness': [scenarios_dep],
    'story': [scenarios_dep],
    'explain': [scenarios_dep],
    'inevitable': [scenarios_dep],
    'export': [scenarios_dep],
    'export_trace': [scenarios_dep],
  }
  # AddressSanitizer refuses the flag that keeps the symbols of plug-ins and program apart.
  if get_option('b_sanitize') == 'none'
    test_modules += {'plugin': [declare_dependency(include_directories: root_inc)]}
  endif
endif
# Only ./check --all runs these: comparisons over very many cases, and the whole catalogue with snapshots.
suites = {'election_figures': 'long', 'txn_brute': 'long', 'snapshots': 'snapshots'}
# The sanitizers skip these, because other tests run the same code under them.
suites += {'catalogue': ['short', 'plain'], 'implications': ['short', 'plain']}
# There are many programs to link, and gold takes a third of the time.
tests_link_args = meson.get_compiler('c').get_linker_id() == 'ld.bfd' and get_option('b_sanitize') == 'none' \
  ? meson.get_compiler('c').get_supported_link_arguments('-fuse-ld=gold') : []
if criterion_dep.found()
  foreach name, deps : test_modules
    exe = executable('test_' + name, 'test_' + name + '.c', dependencies: deps + [criterion_dep],
      link_args: tests_link_args,
      override_options: ['optimization=0']) # Compiling them takes longer than running them.
    test(name, exe, protocol: 'tap', args: ['--tap'], timeout: 240, suite: suites.get(name, 'short'),
      priority: name in suites ? 1 : 0,
      workdir: meson.project_source_root(), env: tests_env)
  endforeach
endif
if not get_option('core_only')
  test('schema', find_program('python3'), args: [files('schema_check.py'), fallacy_exe],
    protocol: 'tap', timeout: 240, suite: 'long', priority: 1, workdir: meson.project_source_root())
endif
subdir('portable')
subdir('bench')
