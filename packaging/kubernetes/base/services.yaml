# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
apiVersion: v1
kind: Service
metadata:
  name: hokmd
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
    app.kubernetes.io/component: balancer
  ports:
  - {name: http, port: 80, targetPort: players, appProtocol: kubernetes.io/ws}
---
# Nodes join through this name, before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: hokmd-voters
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
    hokmd/voter: "true"
  ports:
  - {name: gossip, port: 7946}
