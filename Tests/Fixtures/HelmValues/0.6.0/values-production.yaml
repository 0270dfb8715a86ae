# For three zones. With three servers, rooms keep their copies while one pod is replaced.
# The requests cover 5,000 players on a server and 10,000 on a balancer (docs/benchmarks.md).
policy:
  limits: {min: 3}
server:
  resources:
    requests: {cpu: 250m, memory: 128Mi}
balancer:
  replicas: 3
  resources:
    requests: {cpu: 500m, memory: 256Mi}
scaler:
  replicas: 2
ingress:
  enabled: true
  # The cluster's default. If `kubectl describe ingressclass` shows none, name a class.
  className: ""
