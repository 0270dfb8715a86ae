# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: hokmd-server
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  scaleTargetRef: {name: hokmd-server}
  minReplicaCount: 2
  maxReplicaCount: 20
  triggers:
  - type: prometheus
    metadata:
      serverAddress: http://prometheus-operated.monitoring.svc:9090
      query: max(hokmd_scaler_target_instances{namespace="hokmd"} and hokmd_scaler_acting == 1)
      threshold: "1"
      # Without an active scaler the number of servers stays as it is.
      ignoreNullValues: "false"
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        # The policy has no cooldowns in a dry run. One pod at a time leaves each room a copy.
        scaleDown:
          stabilizationWindowSeconds: 300
          policies: [{type: Pods, value: 1, periodSeconds: 30}]
