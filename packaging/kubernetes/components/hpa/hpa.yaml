# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
# Needs an adapter for external metrics. The rule for prometheus-adapter:
#
#   externalRules:
#   - seriesQuery: hokmd_scaler_target_instances
#     resources: {overrides: {namespace: {resource: namespace}}}
#     metricsQuery: max(<<.Series>>{<<.LabelMatchers>>} and hokmd_scaler_acting == 1)
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: hokmd-server
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: hokmd-server}
  minReplicas: 2
  maxReplicas: 20
  metrics:
  - type: External
    external:
      metric: {name: hokmd_scaler_target_instances}
      target: {type: AverageValue, averageValue: "1"}
  behavior:
    # The policy has no cooldowns in a dry run. One pod at a time leaves each room a copy.
    scaleDown:
      stabilizationWindowSeconds: 300
      policies: [{type: Pods, value: 1, periodSeconds: 30}]
