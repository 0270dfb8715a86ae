image:
  # Where you pushed the result of `make image`.
  repository: hokmd
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # As in a pod: [{name: my-registry}]
  pullSecrets: []

# A Secret with cluster.key, admin.token, tls.crt and tls.key, as packaging/kubernetes/make-secret
# prints it. Empty: the first installation creates one. Set it if you use `helm template`, as Argo CD
# does: that can't read the Secret, and would create new keys each time.
existingSecret: ""

# Options of all nodes (docs/configuration.md). A change replaces the pods one by one.
config:
  log-format: json
  # Without a CPU limit, the default would be a thread for each core of the machine.
  loops: 2
  # The ingress controller ends TLS, and reports players' addresses in X-Forwarded-For. Narrow the
  # networks to those of its pods. Empty the list if players connect without a proxy.
  players-tls: false
  proxy-protocol: never
  proxy-protocol-from: [10.0.0.0/8, 100.64.0.0/10, 172.16.0.0/12, 192.168.0.0/16]

# What sets the number of servers: hokmd (the scaler), hpa or keda. With the last two the scaler only
# publishes the number as a metric. They need `monitoring`, and remove any server, not the emptiest.
scaledBy: hokmd
keda:
  prometheus: http://prometheus-operated.monitoring.svc:9090

# The scaling policy; config/policy.yaml explains the keys. A change needs no restart.
policy:
  policy: predictive
  mode: act
  limits: {min: 2, max: 20, maxUp: 3, maxDown: 2}
  capacity: {playersPerInstance: 150, startTime: auto}
  guards:
    collapse: {drop: 25%, within: 10m, freezeScaleIn: 45m}
    flap: {budget: 6, per: 1h, then: widen}
    # A pod may have to wait for a new machine.
    failedAction: {readyWithin: 10m, then: rollback, backoff: 1m..15m}
  policies:
    thresholds:
      cooldown: {up: 5m, down: 15m}
      rules:
      - {name: cpu-emergency, when: max(cpu) > 90%, for: 1m, do: up 3, ignoreCooldown: true}
      - {name: memory-emergency, when: max(memory) > 85%, for: 1m, do: up 3, ignoreCooldown: true}
    buffer: {of: players, free: "max(20%, 60)", hold: 15m}
    predictive:
      forecast:
        metric: players
        models: [persist, trend, holtWinters, daily, weekly]
        history: 28d
        quantile: 0.9993
        quantileIn: 0.995
        speaksAfter: 2h
        errorMax: 25%
      lead: {out: start, in: 20m}
      cushion: 0%
      band: 0%
      hold: 1m
      settle: 35m
      floor: {buffer: {of: players, free: "max(2%, 20)"}}
      fallback: buffer

# The requests cover 1,000 players on a node (docs/benchmarks.md, "A whole cluster").
server:
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 256Mi}
  nodeSelector: {}
  tolerations: []
balancer:
  replicas: 2
  storage: 2Gi
  resources:
    requests: {cpu: 100m, memory: 64Mi}
    limits: {memory: 512Mi}
  nodeSelector: {}
  tolerations: []
scaler:
  replicas: 1
  storage: 2Gi
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 256Mi}
  nodeSelector: {}
  tolerations: []

# For the volumes of balancers and scalers. Empty: the cluster's default.
storageClass: ""

service:
  type: ClusterIP
  annotations: {}

# The name at which players reach the Ingress or the Gateway.
host: hokm.example.org
ingress:
  enabled: false
  className: nginx
  # The Secret with the certificate for `host`. Empty: no TLS.
  tlsSecret: hokmd-players-tls
  annotations: {}
gateway:
  enabled: false
  parentRefs: [{name: gateway}]

monitoring:
  # Creates a PodMonitor for the Prometheus Operator, with these labels.
  enabled: false
  labels: {}
  # Pods of this namespace may reach the admin ports.
  namespace: monitoring

networkPolicy:
  enabled: true
  # The ports at which the scaler may reach the API server.
  apiServerPorts: [443, 6443, 8443]
