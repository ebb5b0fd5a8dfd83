nodes_kinds += 'multi_paxos'
nodes_sources += files('acceptor.c', 'multi_paxos.c', 'paxos.c', 'proposer.c')
