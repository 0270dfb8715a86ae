# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hokmd-server
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: hokmd
      app.kubernetes.io/instance: "hokmd"
      app.kubernetes.io/component: server
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hokmd-voters
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: hokmd
      app.kubernetes.io/instance: "hokmd"
      hokmd/voter: "true"
