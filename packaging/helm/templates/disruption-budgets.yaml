{{- range $suffix, $label := dict "-server" "app.kubernetes.io/component: server" "-voters" "hokmd/voter: \"true\"" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "hokmd.metadata" (list $ $suffix) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "hokmd.labels" $ | nindent 6 }}
      {{ $label }}
{{- end }}
