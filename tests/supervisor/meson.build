probe_sources = files('guests/loading.c', 'guests/machine.c', 'guests/main.c', 'guests/spins.c')
supervisor_tests = files('rig.c')
foreach part : ['files', 'net', 'tasks']
  subdir(part)
endforeach
probe = executable('probe', probe_sources, include_directories: root_inc,
  dependencies: dependency('threads'),
  override_options: ['b_sanitize=none', 'b_coverage=false', 'optimization=0'])
contained = executable('contained', 'contained.c', override_options: 'b_sanitize=none')
test_modules += {'supervisor/supervisor': [support_dep, declare_dependency(
  sources: supervisor_tests, link_with: supervisor_lib,
  compile_args: '-DPROBE="@0@"'.format(probe.full_path()))]}
