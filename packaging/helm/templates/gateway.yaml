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
    # A game's connection has no time limit.
    timeouts: {request: 0s}
{{- end }}
