apiVersion: v1
kind: Service
{{ include "hokmd.metadata" (list . "") }}
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  # Keeps the players' addresses, which the limit of connections depends on.
  externalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- include "hokmd.selector" (list . "balancer") | nindent 4 }}
  ports:
  - {name: http, port: 80, targetPort: players, appProtocol: kubernetes.io/ws}
---
# Nodes join through this name, before any of them is ready.
apiVersion: v1
kind: Service
{{ include "hokmd.metadata" (list . "-voters") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "hokmd.labels" . | nindent 4 }}
    hokmd/voter: "true"
  ports:
  - {name: gossip, port: 7946}
