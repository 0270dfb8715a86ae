{{- if .Values.ingress.enabled -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "hokmd.metadata" (list . "") }}
  # WebSocket for both nginx controllers: ingress-nginx and the one from nginx.org.
  annotations:
    {{- mergeOverwrite (dict
      "nginx.ingress.kubernetes.io/proxy-read-timeout" "3600"
      "nginx.ingress.kubernetes.io/proxy-send-timeout" "3600"
      "nginx.org/websocket-services" (include "hokmd.name" .)) .Values.ingress.annotations | toYaml | nindent 4 }}
spec:
  ingressClassName: {{ .Values.ingress.className }}
  {{- with .Values.ingress.tlsSecret }}
  tls:
  - {hosts: [{{ quote $.Values.host }}], secretName: {{ . }}}
  {{- end }}
  rules:
  - host: {{ quote .Values.host }}
    http:
      paths:
      - path: /
        pathType: Prefix
        backend:
          service: {name: {{ include "hokmd.name" . }}, port: {name: http}}
{{- end }}
