nodes_kinds += 'epaxos'
nodes_sources += files('commit.c', 'epaxos.c', 'execute.c', 'instance.c', 'recovery.c')
