# Adds 1 to 8 balancers without disks, by their CPU use. It needs the metrics server.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [balancer-hpa.yaml]
