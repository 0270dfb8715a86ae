# Lets players in through a Gateway. Patch the route's parentRefs and hostnames.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [gateway.yaml]
