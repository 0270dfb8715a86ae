# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: hokmd
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  # The rules of packaging/monitoring expect the job hokmd.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: hokmd
      app.kubernetes.io/instance: "hokmd"
  podMetricsEndpoints:
  - port: admin
    interval: 15s
    # Every pod is scraped, so none has to repeat the metrics of the others.
    params: {nodes: [own]}
    scheme: https
    authorization:
      credentials: {name: hokmd, key: admin.token}
    tlsConfig:
      serverName: hokmd
      ca:
        secret: {name: hokmd, key: tls.crt}
