{{- with .Values.balancer }}
{{- if .maxReplicas }}
{{- if lt (int .maxReplicas) (int .replicas) }}
{{- fail "balancer.replicas is larger than balancer.maxReplicas" }}
{{- end -}}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
{{ include "hokmd.metadata" (list $ "-balancer") }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: {{ include "hokmd.name" $ }}-balancer}
  minReplicas: {{ .replicas }}
  maxReplicas: {{ .maxReplicas }}
  metrics:
  - type: Resource
    resource:
      name: cpu
      target: {type: Utilization, averageUtilization: {{ .cpuPercent }}}
  behavior:
    # Fewer new nodes at a time than could found a cluster of their own.
    scaleUp:
      policies: [{type: Pods, value: 2, periodSeconds: 60}]
    # A balancer that leaves hands its vote over, and its players reconnect.
    scaleDown:
      stabilizationWindowSeconds: 900
      policies: [{type: Pods, value: 1, periodSeconds: 300}]
{{- end }}
{{- end }}
