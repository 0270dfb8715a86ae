# Part of hpa and keda: servers start without the scaler, which only decides and may change nothing.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: Deployment, name: hokmd-server}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/command/-, value: --self-named}
- target: {kind: StatefulSet, name: hokmd-scaler}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --dry-run=true}
- target: {kind: Role, name: hokmd-scaler}
  patch: |
    - op: replace
      path: /rules
      value:
      - {apiGroups: [apps], resources: [deployments/scale], resourceNames: [hokmd-server], verbs: [get]}
      - {apiGroups: [""], resources: [pods], verbs: [list]}
