{{- with .Values.balancer }}
{{- if and .maxReplicas (lt (int .maxReplicas) (int .replicas)) }}
{{- fail "balancer.replicas is larger than balancer.maxReplicas" }}
{{- end }}
{{- if gt (int .maxReplicas) (int .replicas) -}}
# These balancers have no disks, so they come and go without a change of the voters or of the store.
apiVersion: apps/v1
kind: Deployment
{{ include "hokmd.metadata" (list $ "-edge") }}
  annotations:
    {{- include "hokmd.checkov" $ | nindent 4 }}
spec:
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "hokmd.selector" (list $ "balancer") | nindent 6 }}
      hokmd/voter: "false"
  template:
    {{- include "hokmd.pod" (list $ "diskless" "balancer") | nindent 4 }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
{{ include "hokmd.metadata" (list $ "-balancer") }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ include "hokmd.name" $ }}-edge}
  minReplicas: 1
  maxReplicas: {{ sub .maxReplicas .replicas }}
  metrics:
  - type: Resource
    resource:
      name: cpu
      target: {type: Utilization, averageUtilization: {{ .cpuPercent }}}
  behavior:
    # The players of a balancer that leaves move to the others, which costs these a handshake for each.
    scaleDown:
      stabilizationWindowSeconds: 900
      policies: [{type: Pods, value: 1, periodSeconds: 300}]
{{- end }}
{{- end }}
