nodes_kinds += 'sequential'
nodes_sources += files('sequential.c')
