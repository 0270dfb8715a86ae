apiVersion: apps/v1
kind: Deployment
{{ include "hokmd.metadata" (list . "-server") }}
  annotations:
    {{- include "hokmd.checkov" . | nindent 4 }}
spec:
  # There is no `replicas`, so that applying this file again leaves the number of servers as it is.
  # A new pod gets its name only after an old server has begun to leave, so a surge would never be ready.
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  # Time for the rooms to get their copies before the next pod is replaced.
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "hokmd.selector" (list . "server") | nindent 6 }}
  template:
    {{- include "hokmd.pod" (list . "server") | nindent 4 }}
