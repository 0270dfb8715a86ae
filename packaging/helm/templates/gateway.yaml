{{- if .Values.gateway.enabled -}}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
{{ include "hokmd.metadata" (list . "") }}
spec:
  parentRefs:
  {{- toYaml .Values.gateway.parentRefs | nindent 2 }}
  hostnames: [{{ quote .Values.host }}]
  rules:
  - backendRefs: [{name: {{ include "hokmd.name" . }}, port: 80}]
    {{- with .Values.gateway.timeouts }}
    timeouts: {{ toJson . }}
    {{- end }}
{{- end }}
