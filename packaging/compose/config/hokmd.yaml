# The configuration of the balancers and the scaler; docs/configuration.md has all options.
join: [balancer-1:7946, balancer-2:7946, scaler:7946]
bootstrap-expect: 3
key-file: /secrets/cluster.key
state-dir: /var/lib/hokmd
audit-log: /var/lib/hokmd/audit.log
policy: /etc/hokmd/policy.yaml
tls-cert: /secrets/tls.pem
tls-key: /secrets/tls.pem
admin: 0.0.0.0:7801
admin-token-file: /secrets/admin.token
