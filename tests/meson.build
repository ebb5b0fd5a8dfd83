# One Criterion program for each module: 'FOLDER/MODULE' is tests/FOLDER/test_MODULE.c.
criterion_dep = dependency('criterion', required: get_option('tests'))
# What several tests share: plans built by hand, histories, and the brute-force judges.
support_dep = declare_dependency(dependencies: sim_dep, link_with: static_library('support',
  'support/histories/definitions.c', 'support/histories/histories.c', 'support/plans.c',
  'support/histories/txn_database.c', 'support/histories/txn_definitions.c', 'support/histories/txns.c',
  dependencies: [sim_dep, criterion_dep], build_by_default: false))
# Allocations counted, or made to fail.
allocations_dep = declare_dependency(sources: files('support/allocations.c'),
  link_args: ['-Wl,--wrap=malloc', '-Wl,--wrap=calloc', '-Wl,--wrap=realloc', '-Wl,--wrap=free'])
test_modules = {
  'checks/check': [sim_dep],
  'checks/check_apply': [sim_dep],
  'checks/check_commit': [sim_dep],
  'checks/check_config': [sim_dep],
  'checks/check_consistency': [support_dep, allocations_dep],
  'checks/check_disruption': [sim_dep],
  'checks/check_log': [sim_dep],
  'checks/check_read': [sim_dep],
  'checks/check_snapshot': [sim_dep],
  'checks/convergence': [support_dep],
  'consistency/bank': [sim_dep],
  'consistency/causal': [support_dep],
  'consistency/guarantees': [support_dep],
  'consistency/implications': [support_dep],
  'consistency/linearizable': [support_dep],
  'consistency/log': [sim_dep],
  'consistency/log_random': [sim_dep],
  'consistency/rows': [sim_dep],
  'consistency/sequential': [support_dep],
  'consistency/staleness': [support_dep],
  'consistency/trees': [sim_dep],
  'consistency/txn': [support_dep],
  'consistency/txn_brute': [support_dep],
  'consistency/versions_behind': [support_dep],
  'raft/kv': [nodes_dep],
  'raft/raft': [nodes_dep],
  'raft/raft_election': [nodes_dep],
  'raft/raft_flow': [nodes_dep],
  'raft/raft_membership': [nodes_dep],
  'raft/raft_read': [nodes_dep],
  'raft/raft_snapshot': [nodes_dep],
  'raft/raft_storage': [nodes_dep],
  'raft/raft_transfer': [nodes_dep],
  'base/arena': [sim_dep],
  'base/base': [sim_dep],
  'sim/calls': [support_dep],
  'sim/client': [support_dep],
  'sim/clock': [sim_dep],
  'sim/disk': [sim_dep],
  'base/dist': [sim_dep],
  'base/dist_limits': [sim_dep],
  'sim/fault': [sim_dep],
  'base/fixed': [sim_dep],
  'sim/host': [support_dep],
  'sim/many': [support_dep],
  'sim/measures': [support_dep],
  'net/net': [support_dep],
  'net/net_limits': [support_dep],
  'net/partition': [sim_dep],
  'base/queue': [sim_dep],
  'sim/reseed': [support_dep],
  'base/rng': [sim_dep],
  'sim/scale': [sim_dep],
  'sim/script': [support_dep],
  'net/stream': [support_dep],
  'net/stream_faults': [support_dep],
  'net/stream_linux': [support_dep],
  'sim/swarm': [sim_dep],
  'sim/world': [support_dep],
  'sim/world_trace': [support_dep],
}
# Meson has malloc fill what it gives; a world's arena is large and mostly untouched.
tests_env = environment({'MALLOC_PERTURB_': '0'})
if not get_option('core_only')
  custom_target('test_data', input: 'data/histories.tar.gz', output: 'reg_golden', build_by_default: true,
    command: [find_program('tar'), '--touch', '-xf', '@INPUT@', '-C', '@OUTDIR@'])
  custom_target('large_test_data', input: 'data/large_histories.tar.xz', output: 'scaling', build_by_default: true,
    command: [find_program('tar'), '--touch', '-xf', '@INPUT@', '-C', '@OUTDIR@'])
  releases = ['0.1.0', '0.5.0', '0.8.0']
  foreach release : releases
    custom_target('released-' + release, input: 'data/released/' + release + '.tar.xz',
      output: 'released-' + release, build_by_default: true,
      command: [find_program('tar'), '--touch', '-xf', '@INPUT@', '-C', '@OUTDIR@'])
  endforeach
  tests_env.set('FALLACY_TEST_DATA', meson.current_build_dir())
  tests_env.set('FALLACY', fallacy_exe.full_path())
  program_dep = declare_dependency(include_directories: root_inc) # The test only starts the program.
  with_libraft_dep = declare_dependency(dependencies: [cli_dep] + nodes_libraries,
    compile_args: nodes_libraries.length() > 0 ? ['-DFALLACY_LIBRAFT'] : [])
  test_modules += {
    'checks/bounds': [program_dep],
    'checks/check_promises': [cli_dep],
    'checks/check_storm': [cli_dep, support_dep],
    'checks/liveness': [cli_dep],
    'checks/own_checks': [cli_dep],
    'commands/cli': [program_dep],
    'commands/cli_files': [program_dep],
    'commands/cli_json': [program_dep],
    'commands/cli_page': [program_dep],
    'commands/cli_stop': [program_dep],
    'commands/confirm': [program_dep],
    'commands/cores': [cli_dep],
    'commands/course': [program_dep],
    'commands/hunt': [program_dep],
    'commands/inevitable': [cli_dep],
    'commands/lab': [cli_dep],
    'commands/limits': [program_dep],
    'sim/long_runs': [cli_dep],
    'commands/merge': [program_dep],
    'commands/runner': [cli_dep, support_dep],
    'commands/shrink': [cli_dep],
    'commands/shrink_command': [program_dep],
    'commands/story': [cli_dep],
    'consistency/rows_txn': [cli_dep],
    'kafka/kafka_assignors': [nodes_dep],
    'kafka/kafka_brokers': [cli_dep],
    'kafka/kafka_bugs': [cli_dep],
    'kafka/kafka_capture': [cli_dep],
    'kafka/kafka_clients': [cli_dep],
    'kafka/kafka_cluster': [cli_dep],
    'kafka/kafka_groups': [cli_dep],
    'kafka/kafka_guarantees': [cli_dep],
    'kafka/kafka_incidents': [cli_dep],
    'kafka/kafka_inputs': [cli_dep],
    'kafka/kafka_ledger': [cli_dep],
    'kafka/kafka_logs': [cli_dep],
    'kafka/kafka_questions': [cli_dep],
    'kafka/kafka_runbooks': [cli_dep],
    'kafka/kafka_traces': [nodes_dep, cjson_dep],
    'kafka/kafka_verify': [cli_dep],
    'kafka/kafka_zookeeper': [cli_dep],
    'kafka/zookeeper': [cli_dep],
    'plugins/maelstrom': [cli_dep],
    'plugins/process': [cli_dep],
    'servers/etcd_checks': [nodes_dep, support_dep],
    'raft/bugs': [cli_dep],
    'raft/election_figures': [cli_dep],
    'raft/libraft': [with_libraft_dep],
    'raft/raft_thin_line': [cli_dep],
    'reports/edn': [reports_dep],
    'reports/explain': [cli_dep],
    'reports/export': [cli_dep],
    'reports/export_trace': [cli_dep],
    'reports/formats': [reports_dep],
    'reports/formats_round_trip': [reports_dep, support_dep],
    'reports/jepsen_files': [reports_dep],
    'reports/jepsen_log': [reports_dep],
    'reports/jepsen_txn': [reports_dep],
    'reports/recording': [cli_dep],
    'reports/recording_damage': [cli_dep],
    'reports/recording_reading': [cli_dep],
    'scenarios/catalogue': [cli_dep],
    'scenarios/loader': [cli_dep],
    'scenarios/loader_alloc': [cli_dep, allocations_dep],
    'scenarios/loader_errors': [cli_dep],
    'scenarios/units': [cli_dep],
    'scenarios/write': [cli_dep],
    'sim/knobs': [cli_dep],
    'sim/objects': [cli_dep],
    'sim/own_operations': [cli_dep],
    'sim/plan': [cli_dep],
    'sim/released_plans': [cli_dep],
    'sim/snapshots': [cli_dep],
    'sim/tied': [cli_dep],
    'stores/cap_stores': [cli_dep],
    'stores/dynamo_objects': [nodes_dep, cjson_dep],
    'stores/ladder': [program_dep],
    'stores/ordering': [cli_dep],
    'stores/orders': [cli_dep],
    'services/compose': [cli_dep, program_dep],
    'stores/services': [cli_dep],
  }
  # AddressSanitizer refuses the flag that keeps the symbols of plug-ins and program apart.
  if get_option('b_sanitize') == 'none'
    test_modules += {'plugins/plugin': [program_dep]}
  endif
endif
if supervises and criterion_dep.found()
  subdir('supervisor')
endif
# The suites short, medium, long and release are the tiers of ./check. The sanitizers run the first two, but
# not those marked plain, because other tests run the same code under them. Those marked slow run under them
# only for a release.
suites = {'implications': ['medium', 'plain'], 'snapshots': ['long', 'slow'], 'election_figures': 'release'}
foreach name : ['long_runs', 'txn_brute']
  suites += {name: 'long'}
endforeach
foreach name : ['cli_files', 'kafka_guarantees', 'kafka_inputs', 'linearizable',
                'loader_alloc', 'orders', 'plugin', 'process', 'recording_damage', 'shrink', 'world_trace', 'write']
  suites += {name: 'medium'}
endforeach
foreach name : ['bugs', 'causal', 'check_consistency', 'cli_stop', 'course', 'hunt', 'kafka_bugs',
                'kafka_questions', 'ladder', 'libraft', 'maelstrom', 'released_plans', 'sequential',
                'shrink_command', 'stream_linux', 'supervisor', 'world']
  suites += {name: ['medium', 'slow']}
endforeach
# There are many programs to link, and gold takes a third of the time.
tests_link_args = meson.get_compiler('c').get_linker_id() == 'ld.bfd' and get_option('b_sanitize') == 'none' \
  ? meson.get_compiler('c').get_supported_link_arguments('-fuse-ld=gold') : []
if criterion_dep.found()
  foreach path, deps : test_modules
    name = path.split('/')[1]
    exe = executable('test_' + name, path.replace('/', '/test_') + '.c',
      dependencies: deps + [criterion_dep], link_args: tests_link_args,
      override_options: ['optimization=0']) # Compiling them takes longer than running them.
    test(name, exe, protocol: 'tap', args: ['--tap'], timeout: 240, suite: suites.get(name, 'short'),
      priority: name in suites or name in ['catalogue', 'cli'] ? 1 : 0,
      workdir: meson.project_source_root(), env: tests_env)
    if name == 'process' # The same where the supervisor is unavailable.
      test('process_preload', find_program('env'), protocol: 'tap',
        args: ['FALLACY_PRELOAD=1', exe, '--tap'], timeout: 240, suite: ['medium', 'slow'], priority: 1,
        workdir: meson.project_source_root(), env: tests_env)
    endif
  endforeach
endif
if not get_option('core_only')
  python = find_program('/usr/bin/python3', 'python3') # tools/test says why.
  test('schema', python, args: [files('schema_check.py'), fallacy_exe],
    protocol: 'tap', timeout: 240, suite: 'long', priority: 1, workdir: meson.project_source_root())
  test('reference', files('tools/reference'), args: '--check', protocol: 'tap', suite: 'short', env: tests_env)
  manual = [files('manual_check.py'), fallacy_exe]
  test('manual', python, args: manual, protocol: 'tap', timeout: 240,
    suite: ['medium', 'plain'], priority: 1, env: tests_env)
  test('manual_long', python, args: manual + ['--long'], protocol: 'tap', timeout: 600,
    suite: 'release', priority: 1, env: tests_env)
  test('untidy', python, args: files('untidy_check.py'), protocol: 'tap', suite: 'short',
    timeout: 120, env: tests_env)
  test('evidence', python, args: files('evidence_check.py'), protocol: 'tap', suite: 'short',
    timeout: 120, env: tests_env)
  test('history_evidence', python, args: files('consistency/history_check.py'),
    protocol: 'tap', suite: 'short', timeout: 120, env: tests_env)
  test('released', python, args: [files('released_check.py'), meson.project_build_root()],
    protocol: 'tap', suite: ['long', 'plain'], timeout: 900, priority: 2, env: tests_env)
  servers = [files('servers/servers_check.py'), fallacy_exe]
  test('servers', python, args: servers, protocol: 'tap', timeout: 600,
    suite: ['medium', 'plain'], priority: 1, env: tests_env)
  # These need no release that Go must build. tests/servers/fetch names the same three bugs.
  sample = ['bug_etcd_14370', 'bug_redis_11004', 'bug_zookeeper_2332', 'every_bug', 'etcd_swarm', 'redis_loses',
            'zookeeper_elects', 'kafka_elects', 'nats_is', 'members_change']
  test('servers_long', python, args: servers + ['--long'] + sample, protocol: 'tap',
    timeout: 900, suite: 'long', priority: 2, env: tests_env)
  test('servers_release', python, args: servers + ['--long'], protocol: 'tap', timeout: 1800,
    suite: 'release', priority: 2, env: tests_env)
  if supervises
    foreach prefix, suite : {'test': 'medium', 'example': 'long'}
      test('own_hunts_' + prefix, python, args: [files('services/hunt_check.py'), prefix + '_'],
        protocol: 'tap', timeout: 600, suite: suite, priority: 1, env: tests_env)
    endforeach
    test('products', python, args: files('servers/products_check.py'), protocol: 'tap', timeout: 600,
      suite: 'medium', priority: 1, env: tests_env)
    foreach prefix, suite : {'test': 'medium', 'runner': 'long', 'release': 'release'}
      test('own_services_' + prefix, python, args: [files('services/services_check.py'), prefix + '_'],
        protocol: 'tap', timeout: 600, suite: suite, priority: 1, env: tests_env)
    endforeach
  endif
  if supervises and criterion_dep.found()
    commands = [files('supervisor/exec_check.py'), fallacy_exe, contained]
    test('exec', python, args: commands, protocol: 'tap', timeout: 240, suite: ['medium', 'slow'], env: tests_env)
    test('exec_long', python, args: commands + ['--long'], protocol: 'tap', timeout: 900, suite: 'long',
      priority: 2, env: tests_env)
  endif
  test('debugger', python, args: [files('debugger_check.py'), fallacy_exe],
    protocol: 'tap', suite: ['long', 'plain'], timeout: 120, priority: 1, workdir: meson.project_source_root())
  test('setup', python, args: files('setup_check.py'), protocol: 'tap', suite: 'short')
  test('layout', python, args: files('layout_check.py'), protocol: 'tap', suite: 'short')
  test('measures_check', python, args: [files('measures_check.py'), fallacy_exe],
    protocol: 'tap', timeout: 240, suite: ['medium', 'plain'], priority: 1, env: tests_env)
  test('kafka_agreement', python, args: [files('kafka/agreement_check.py'), fallacy_exe],
    protocol: 'tap', timeout: 240, suite: ['medium', 'plain'], priority: 1, env: tests_env)
  test('kafka_simulated', python, args: [files('kafka/simulated_check.py'), fallacy_exe],
    protocol: 'tap', timeout: 300, suite: ['medium', 'plain'], priority: 1, env: tests_env)
  verify = [files('kafka/verify_check.py'), fallacy_exe]
  test('kafka_verify_command', python, args: verify, protocol: 'tap', suite: 'short',
    env: tests_env)
  test('kafka_verify_long', python, args: verify + ['--long'], protocol: 'tap', timeout: 900,
    suite: 'release', priority: 2, env: tests_env)
  test('golden_text', python, args: [files('golden_text.py'), fallacy_exe],
    protocol: 'tap', suite: ['short', 'plain'], env: tests_env)
endif
subdir('portable')
subdir('bench')
