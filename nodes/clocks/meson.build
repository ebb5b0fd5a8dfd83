nodes_kinds += ['clocks', 'truetime']
nodes_sources += files('checks.c', 'clocks.c', 'interval_tree.c', 'truetime.c')
