# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: hokmd-scaler
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: hokmd-scaler
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
rules:
- {apiGroups: [apps], resources: [deployments/scale], resourceNames: [hokmd-server], verbs: [get]}
- {apiGroups: [""], resources: [pods], verbs: [list]}
- {apiGroups: [apps], resources: [deployments/scale], resourceNames: [hokmd-server], verbs: [patch]}
# A Role can't select pods by label, so give hokmd a namespace of its own.
- {apiGroups: [""], resources: [pods], verbs: [patch, delete]}
# To read the template's image, and to report why no pod is created.
- {apiGroups: [apps], resources: [deployments], resourceNames: [hokmd-server], verbs: [get]}
# To detect a second autoscaler.
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: hokmd-scaler
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: hokmd-scaler}
subjects:
- kind: ServiceAccount
  name: hokmd-scaler
