{{- if eq .Values.scaledBy "hpa" -}}
# Needs an adapter for external metrics. The rule for prometheus-adapter:
#
#   externalRules:
#   - seriesQuery: hokmd_scaler_target_instances
#     resources: {overrides: {namespace: {resource: namespace}}}
#     metricsQuery: max(<<.Series>>{<<.LabelMatchers>>} and hokmd_scaler_acting == 1)
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
{{ include "hokmd.metadata" (list . "-server") }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ include "hokmd.name" . }}-server}
  minReplicas: {{ .Values.policy.limits.min }}
  maxReplicas: {{ .Values.policy.limits.max }}
  metrics:
  - type: External
    external:
      metric: {name: hokmd_scaler_target_instances}
      target: {type: AverageValue, averageValue: "1"}
  behavior:
    {{- include "hokmd.serverBehavior" (semverCompare ">=1.33.0-0" .Capabilities.KubeVersion.Version) | nindent 4 }}
{{- end }}
