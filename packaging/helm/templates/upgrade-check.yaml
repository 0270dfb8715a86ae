# An upgrade changes nothing until the new image has started and has accepted the new policy. Otherwise
# a wrong tag would end a pod of each mode at once. `helm upgrade --no-hooks` skips this check.
apiVersion: batch/v1
kind: Job
{{ include "hokmd.metadata" (list . "-upgrade-check") }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
    {{- include "hokmd.checkov" . | nindent 4 }}
spec:
  backoffLimit: 0
  # Longer than Helm waits, so that the pod still shows why its image is missing.
  activeDeadlineSeconds: 900
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        {{- include "hokmd.selector" (list . "upgrade-check") | nindent 8 }}
        # The proxy of a service mesh would keep the Job from ending.
        sidecar.istio.io/inject: "false"
      annotations: {linkerd.io/inject: disabled}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "hokmd.podSettings" (list . "scaler") | trim | nindent 6 }}
      containers:
      - name: hokmd
        {{- include "hokmd.containerSettings" (list . "scaler") | nindent 8 }}
        command: [/bin/sh, -c, printenv POLICY | hokmd policy check /dev/stdin]
        env:
        - {name: POLICY, value: {{ include "hokmd.policy" . | quote }}}
