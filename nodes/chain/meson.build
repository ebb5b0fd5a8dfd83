nodes_kinds += 'chain'
nodes_sources += files('chain.c', 'master.c', 'updates.c')
