# A scaler of a cluster: it launches servers and drains them, as its policy says. Several may run: one of
# them acts, and another takes its place when it is gone.
#
# Copy this to /etc/hokmd/hokmd.yaml, change names and addresses, then:
#   sudo hokmd check && sudo systemctl restart hokmd
mode: scaler
name: c1                                    # each node has another

policy: /etc/hokmd/policy.yaml              # how many servers, and how they are launched
dry-run: true                               # it decides and launches nothing; change it once you agree

# `hokmd keygen --out cluster.key` makes it once; the same file is on every node, with mode 0600.
key-file: /var/lib/hokmd/cluster.key
join: [b1.example:7946, s1.example:7946]    # some of the other nodes

state-dir: /var/lib/hokmd                   # with five weeks of measurements, for the forecast
audit-log: /var/lib/hokmd/audit.log
