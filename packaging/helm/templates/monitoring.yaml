{{- if .Values.monitoring.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "hokmd.metadata" (list . "") }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The rules of packaging/monitoring expect the job hokmd.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "hokmd.labels" . | nindent 6 }}
  podMetricsEndpoints:
  - port: admin
    interval: 15s
    # Every pod is scraped, so none has to repeat the metrics of the others.
    params: {nodes: [own]}
    scheme: https
    authorization:
      credentials: {name: {{ include "hokmd.secret" . }}, key: admin.token}
    tlsConfig:
      serverName: hokmd
      ca:
        secret: {name: {{ include "hokmd.secret" . }}, key: tls.crt}
{{- end }}
