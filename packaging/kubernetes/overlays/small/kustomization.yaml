# For a trial or a club: two to five servers, without a way in from outside the cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: hokmd
resources: [../../base]
images:
# Set newName to where you pushed the image; newTag chooses another version.
- {name: hokmd, newName: hokmd}
configMapGenerator:
- name: hokmd-policy
  behavior: merge
  files: [policy.yaml]
  options: {disableNameSuffixHash: true}
