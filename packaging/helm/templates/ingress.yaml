{{- if .Values.ingress.enabled -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "hokmd.metadata" (list . "") }}
  # WebSocket for the controller from nginx.org, and for the retired ingress-nginx.
  annotations:
    {{- mergeOverwrite (dict
      "nginx.ingress.kubernetes.io/proxy-read-timeout" "3600"
      "nginx.ingress.kubernetes.io/proxy-send-timeout" "3600"
      "nginx.org/websocket-services" (include "hokmd.name" .)) .Values.ingress.annotations | toYaml | nindent 4 }}
spec:
  {{- /* Kubernetes fills in the default class only when it creates an Ingress. */}}
  {{- $installed := lookup "networking.k8s.io/v1" "Ingress" .Release.Namespace (include "hokmd.name" .) }}
  {{- with .Values.ingress.className | default (dig "spec" "ingressClassName" "" $installed) }}
  ingressClassName: {{ . }}
  {{- end }}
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
