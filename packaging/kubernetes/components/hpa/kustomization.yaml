# Lets a HorizontalPodAutoscaler follow the scaler's metric. Use it with monitoring.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [hpa.yaml]
components: [../self-named]
