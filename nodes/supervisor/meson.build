# The supervisor talks to the real machine, so it is outside of the ban on clocks and the like.
supervises = host_machine.cpu_family() == 'x86_64' and not get_option('core_only')
if supervises
  compiler = meson.get_compiler('c').cmd_array()
  vdso = custom_target('vdso', input: ['guest/vdso.c', 'guest/vdso.lds'], output: 'vdso.so',
    depend_files: 'guest/page.h',
    command: [compiler, '-O2', '-fPIC', '-shared', '-nostdlib', '-fno-stack-protector', '-s',
              '-I', meson.project_source_root(), '-o', '@OUTPUT@', '@INPUT0@', '-T', '@INPUT1@',
              '-Wl,--hash-style=both,-soname,linux-vdso.so.1,--build-id=none'])
  supervisor_sources = files(
    'debugger.c',
    'guest/binary.c',
    'guest/cpu.c',
    'guest/cures.c',
    'guest/guest.c',
    'guest/instruction.c',
    'guest/launch.c',
    'guest/load.c',
    'guest/rdrand.c',
    'guest/space.c',
    'guest/spin.c',
    'guest/watch.c',
    'machine.c',
    'machine_files.c',
    'machine_limits.c',
    'output.c',
    'kernel/reports.c',
    'scheduler.c',
    'spinners.c',
    'table.c',
  ) + [custom_target('guest_tables', input: vdso, output: 'guest_tables.c',
    command: [find_program('generate.py'), '@OUTPUT@', '@INPUT@', compiler])]
  foreach part : ['disk', 'files', 'io', 'net', 'proc', 'tasks']
    subdir(part)
  endforeach
else
  supervisor_sources = files('unavailable.c')
endif
if not get_option('core_only')
  supervisor_lib = static_library('supervisor', supervisor_sources, 'secrets.c', 'support/support.c',
    dependencies: sim_dep, gnu_symbol_visibility: 'hidden', include_directories: root_inc)
  nodes_libraries += [declare_dependency(link_with: supervisor_lib)]
endif
