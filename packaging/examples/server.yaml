# A server of a cluster: it runs the rooms. Players never connect to it.
#
# Copy this to /etc/hokmd/hokmd.yaml, change names and addresses, then:
#   sudo hokmd check && sudo systemctl restart hokmd
mode: server
name: s1                                    # each node has another
zone: rack-1                                # a room's copy is kept in another zone, if there is one

# `hokmd keygen --out cluster.key` makes it once; the same file is on every node, with mode 0600.
key-file: /var/lib/hokmd/cluster.key
join: [b1.example:7946, s2.example:7946]    # some of the other nodes
bootstrap-expect: 3                         # so many nodes found the cluster together

state-dir: /var/lib/hokmd
audit-log: /var/lib/hokmd/audit.log
