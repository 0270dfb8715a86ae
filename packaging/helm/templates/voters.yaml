{{- range $mode := list "balancer" "scaler" }}
{{- $own := get $.Values $mode }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "hokmd.metadata" (list $ (print "-" $mode)) }}
  annotations:
    {{- include "hokmd.checkov" $ | nindent 4 }}
    {{- if eq $mode "scaler" }}
    checkov.io/skip4: CKV_K8S_38=The scaler needs its token to scale the servers
    {{- end }}
spec:
  replicas: {{ $own.replicas }}
  serviceName: {{ include "hokmd.name" $ }}-voters
  # No node is ready before a majority runs.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "hokmd.selector" (list $ $mode) | nindent 6 }}
  # With their votes and the rooms on disk, these nodes continue the cluster after the loss of all pods.
  volumeClaimTemplates:
  - metadata: {name: state}
    spec:
      accessModes: [ReadWriteOnce]
      {{- with $.Values.storageClass }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources:
        requests: {storage: {{ $own.storage }}}
  template:
    {{- include "hokmd.pod" (list $ $mode) | nindent 4 }}
{{- end }}
