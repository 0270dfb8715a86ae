# Lets KEDA follow the scaler's metric. Use it with monitoring. The query names the namespace.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [keda.yaml]
components: [../self-named]
