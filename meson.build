# Fallacy: a deterministic distributed-systems simulator. Folders in the order of the arrows:
# each may use only those before it.
#
# The version rises when the hash of any run changes, because a recording names the version that
# made it, and only that version replays it. The version's row is the last of tests/golden/versions.txt:
#     echo "VERSION $(sha256sum <tests/golden/hashes.txt | cut -c-64)" >>tests/golden/versions.txt
# A test fails without it. The row of a released version never changes.
project('fallacy', 'c', version: '0.10.0', meson_version: '>=1.0.0',
  default_options: ['c_std=gnu11', 'warning_level=3', 'buildtype=release',
                    'b_ndebug=false'])

root_inc = include_directories('.')

# Without contraction the few floating-point sums of the reports are the same on every machine
# too; nothing that decides uses floating point.
add_project_arguments(
  ['-D_GNU_SOURCE', '-ffp-contract=off', '-Wshadow', '-Wstrict-prototypes', '-Wmissing-prototypes', '-Wvla',
   '-Wno-unused-parameter',
   '-Wno-missing-field-initializers'], # Tables leave out what is zero.
  language: 'c')
# A world's loops are short, over peers and voters: preparing vectors for them costs 1 % of a run.
add_project_arguments(
  meson.get_compiler('c').get_supported_arguments('-fno-tree-loop-vectorize'), language: 'c')

version_arg = '-DFALLACY_VERSION="@0@"'.format(meson.project_version())

subdir('sim')
subdir('nodes')
if not get_option('core_only')
  subdir('scenarios')
  subdir('reports')
  subdir('cli')
  fallacy_exe = executable('fallacy', 'cli/main.c', dependencies: cli_dep, install: true,
    link_args: plugin_exports_args, link_depends: [plugin_exports, plugin_libs])
  if not get_option('page').disabled()
    custom_target('page', output: 'page.stamp', build_by_default: true, build_always_stale: true, console: true,
      command: [files('tests/tools/page'), get_option('page').enabled() ? 'required' : 'if-possible'])
  endif
  install_man('docs/reference/fallacy.1')
  meson.add_install_script('tests/tools/install', get_option('bindir'))
elif get_option('page_cjson') != ''
  subdir('scenarios')
  subdir('reports')
  subdir_done()
endif
subdir('tests')
