# Plug-ins: what loads them, and what they are compiled against. The loader speaks to the machine, so
# it is a library of its own, without sim/base/banned.h.
plugin_lib = static_library('plugin', 'imports.c', 'load.c', dependencies: nodes_dep,
  include_directories: root_inc)
nodes_dep = declare_dependency(link_with: plugin_lib, dependencies: [nodes_dep, meson.get_compiler('c').find_library('dl')])

plugin_headers = files('../../sim/base/base.h', '../../sim/check/checker.h', '../../sim/check/logs/promises.h',
  '../../sim/client/history.h', '../../sim/node.h', '../../sim/operation.h', 'plugin.h')
# The functions of these headers are all that the program exports.
plugin_exports = custom_target('plugin_exports', input: plugin_headers, output: 'plugin_exports.list',
  command: [find_program('exports.py'), '@OUTPUT@', '@INPUT@'])
plugin_exports_args = '-Wl,--dynamic-list=' + plugin_exports.full_path()

# What a plug-in may link, built without link-time optimisation, which would tie it to one compiler:
# the state machine of nodes/kv/, and what stands in for libc.
plugin_kv_lib = static_library('fallacy-kv',
  '../kv/encode.c', '../kv/kv.c', '../kv/objects.c',
  '../kv/table.c', c_args: ['-include', 'sim/base/banned.h'],
  gnu_symbol_visibility: 'hidden', pic: true, override_options: ['b_lto=false', 'b_sanitize=none'],
  include_directories: root_inc, install: true)
# Without the inline functions of glibc's headers, which it replaces.
plugin_foreign_lib = static_library('fallacy-foreign', 'foreign.c', 'foreign_wait.c',
  c_args: ['-fno-builtin', '-Wno-missing-prototypes', '-U__NO_INLINE__', '-D__NO_INLINE__'],
  gnu_symbol_visibility: 'hidden', pic: true, override_options: ['b_lto=false', 'b_sanitize=none'],
  include_directories: root_inc, install: true)
plugin_libs = [plugin_kv_lib, plugin_foreign_lib]

# Headers lie in include/fallacy/ as they do here.
install_headers('../../sim/base/banned.h', '../../sim/base/base.h', subdir: 'fallacy/sim/base')
install_headers('../../sim/check/checker.h', subdir: 'fallacy/sim/check')
install_headers('../../sim/check/logs/promises.h', subdir: 'fallacy/sim/check/logs')
install_headers('../../sim/client/history.h', subdir: 'fallacy/sim/client')
install_headers('../../sim/drawing.h', '../../sim/node.h', '../../sim/operation.h', subdir: 'fallacy/sim')
install_headers('../kv/kv.h', '../kv/table.h', subdir: 'fallacy/nodes/kv')
install_headers('foreign.h', 'plugin.h', subdir: 'fallacy/nodes/plugin')
pkgconfig = import('pkgconfig')
pkgconfig.generate(name: 'fallacy', description: 'Node kinds for the simulator Fallacy',
  subdirs: 'fallacy', extra_cflags: ['-fPIC', '-fvisibility=hidden'],
  libraries: ['-Wl,-Bsymbolic', '-L${libdir}', '-lfallacy-kv'])
pkgconfig.generate(name: 'fallacy-foreign', description: 'The same for libraries that call libc',
  requires: 'fallacy', libraries: ['-L${libdir}', '-lfallacy-foreign'])
