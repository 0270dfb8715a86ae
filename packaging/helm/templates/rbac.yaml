{{- $name := include "hokmd.name" . -}}
apiVersion: v1
kind: ServiceAccount
{{ include "hokmd.metadata" (list . "-scaler") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "hokmd.metadata" (list . "-scaler") }}
rules:
- {apiGroups: [apps], resources: [deployments/scale], resourceNames: [{{ $name }}-server], verbs: [get]}
- {apiGroups: [""], resources: [pods], verbs: [list]}
{{- if eq .Values.scaledBy "hokmd" }}
- {apiGroups: [apps], resources: [deployments/scale], resourceNames: [{{ $name }}-server], verbs: [patch]}
# A Role can't select pods by label, so give hokmd a namespace of its own.
- {apiGroups: [""], resources: [pods], verbs: [patch, delete]}
# To read the template's image, and to report why no pod is created.
- {apiGroups: [apps], resources: [deployments], resourceNames: [{{ $name }}-server], verbs: [get]}
# To detect a second autoscaler.
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [list]}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "hokmd.metadata" (list . "-scaler") }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-scaler}
subjects:
- kind: ServiceAccount
  name: {{ $name }}-scaler
  namespace: {{ .Release.Namespace | quote }}
