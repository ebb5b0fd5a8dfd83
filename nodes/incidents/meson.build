nodes_kinds += ['backend', 'fan_out', 'resolver', 'mesh_front_end', 'web_tier', 'dns_zone', 'dns_enactor']
nodes_sources += files('backend.c', 'dns.c', 'fan_out.c', 'mesh_front_end.c', 'resolver.c', 'web_tier.c')
