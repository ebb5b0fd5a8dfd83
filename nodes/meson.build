# The kinds of node, a folder each, in the order in which people should meet them. The meson.build of a
# folder adds its files to nodes_sources and its kind to nodes_kinds: a kind called `echo` is the
# constant `echo_kind`. They use the simulator and libc, and some wrap a library.
nodes_sources = files('registry.c')
nodes_kinds = []
nodes_args = ['-include', 'sim/base/banned.h']
nodes_libraries = []

subdir('base') # What several kinds share.
subdir('kv')
subdir('store')
subdir('supervisor')
foreach folder : [
  'echo',
  'raft',
  'libraft',
  'paxos',
  'epaxos',
  'chain',
  'sequential',
  'causal',
  'clocks',
  'primary_backup',
  'dynamo',
  'zookeeper',
  'kafka',
  'commerce/payments',
  'commerce/orders',
  'commerce',
  'event_sourcing',
  'incidents',
  'process',
  'server',
  'service',
]
  subdir(folder)
endforeach
nodes_args += '-DFALLACY_KINDS=KIND(' + ')KIND('.join(nodes_kinds) + ')'

# Hidden, or libraft would call our raft_step() in place of its own.
nodes_lib = static_library('nodes', nodes_sources, c_args: nodes_args,
  gnu_symbol_visibility: 'hidden', dependencies: nodes_libraries, include_directories: root_inc)
nodes_dep = declare_dependency(link_with: nodes_lib,
  dependencies: [sim_dep] + nodes_libraries)
if not get_option('core_only')
  subdir('plugin')
  subdir('kafka/pcap')
endif
