nodes_kinds += 'causal'
nodes_sources += files('broadcast.c', 'causal.c')
