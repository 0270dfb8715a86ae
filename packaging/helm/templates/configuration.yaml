{{- if gt (int .Values.policy.limits.min) (int .Values.policy.limits.max) }}
{{- fail "policy.limits.min is larger than policy.limits.max" }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
{{ include "hokmd.metadata" (list . "-config") }}
data:
  hokmd.yaml: |
    {{- include "hokmd.config" . | nindent 4 }}
  start-server: |
    {{- .Files.Get "files/start-server" | trim | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
{{ include "hokmd.metadata" (list . "-policy") }}
data:
  policy.yaml: |
    # man hokmd-policy.yaml has the keys. Check a change with: hokmd policy check FILE
    {{- include "hokmd.policy" . | nindent 4 }}
