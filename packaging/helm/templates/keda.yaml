{{- if eq .Values.scaledBy "keda" -}}
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
{{ include "hokmd.metadata" (list . "-server") }}
spec:
  scaleTargetRef: {name: {{ include "hokmd.name" . }}-server}
  minReplicaCount: {{ .Values.policy.limits.min }}
  maxReplicaCount: {{ .Values.policy.limits.max }}
  triggers:
  - type: prometheus
    metadata:
      serverAddress: {{ .Values.keda.prometheus }}
      query: max(hokmd_scaler_target_instances{namespace="{{ .Release.Namespace }}"} and hokmd_scaler_acting == 1)
      threshold: "1"
      # Without an active scaler the number of servers stays as it is.
      ignoreNullValues: "false"
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        {{- include "hokmd.serverBehavior" .Values.keda.exactSteps | nindent 8 }}
{{- end }}
