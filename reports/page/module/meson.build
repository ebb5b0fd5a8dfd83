# The page's simulator, for WebAssembly. It shares the code that loads, runs and describes a run with
# the command line.
page_hot = reports_hot
page_cjson = static_library('cjson', get_option('page_cjson') / 'cjson/cJSON.c',
  c_args: ['-w', '-Oz', '-Dsscanf=page_scan_double'])

# The code that every event passes is compiled for speed, and all else for size. Link-time optimisation
# of the hot and warm parts saves a sixth of the time; the low inline threshold keeps its cost below 1 kB instead of 12.
page_cold = []
page_warm = []
page_once = []
foreach source : sim_sources + nodes_sources
  folder = '@0@'.format(source).split('/')[1]
  is_rare = '@0@'.format(source) in ['sim/base/gist.c', 'sim/net/stack.c', 'sim/world/limit.c',
                                     'sim/world/program.c']
  if is_rare
    page_once += source
  elif folder in ['base', 'clock', 'host', 'net', 'world']
    page_hot += source
  elif folder in ['check', 'disk', 'measure', 'raft', 'store', 'primary_backup']
    page_warm += source
  elif folder in ['fault', 'plan']
    page_once += source
  elif folder != 'registry.c'
    page_cold += source
  endif
endforeach
# Newer versions of clang refuse an undeclared function, so older ones must, too.
page_args = ['-Werror=implicit-function-declaration',
             '-DSIM_WITHOUT_KNOB_SUMMARIES', '-Wno-initializer-overrides',
             '-D_WASI_EMULATED_SIGNAL', '-I' + get_option('page_cjson')]
page_libraries = [
  static_library('hot', page_hot, c_args: page_args + ['-flto', '-fno-unroll-loops'],
    override_options: ['optimization=2'], include_directories: root_inc),
  static_library('warm', page_warm, c_args: page_args + '-flto', include_directories: root_inc),
  static_library('cold', page_cold, c_args: [page_args, nodes_args], include_directories: root_inc),
  static_library('entry', 'platform.c', page_once, scenarios_portable, reports_portable, scenario_data,
    c_args: page_args + '-Oz', include_directories: root_inc),
  page_cjson,
]

# It links objects, because wasm-ld refuses the options that Meson puts around static libraries.
page_objects = []
foreach library : page_libraries
  page_objects += library.extract_all_objects(recursive: true)
endforeach
# The limit on the size of a report is for Raft alone, so a test measures raft_only.
# Only the playground has the live cluster and the course; the linker drops their code from the others.
foreach name, choices : {'simulator': nodes_args, 'raft_only': '-DFALLACY_KINDS=KIND(raft)',
                         'playground': [nodes_args, '-DPAGE_PLAYGROUND']}
  executable(name, '../../../nodes/registry.c', 'module.c', 'fields.c', 'film.c', name_suffix: 'wasm',
    objects: page_objects, include_directories: root_inc, c_args: [page_args, '-Oz', choices],
    link_args: ['-mexec-model=reactor', '-Wl,--strip-all', '-Wl,--compress-relocations',
                '-Wl,--max-memory=2147483648', '-Wl,-mllvm,-inline-threshold=10'])
endforeach

# Tells `fallacy report` which scenarios the page can run.
configure_file(output: 'kinds.txt', capture: true,
  command: ['echo', ' ' + ' '.join(nodes_kinds) + ' '])
