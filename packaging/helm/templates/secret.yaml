{{- if not .Values.existingSecret -}}
{{- $name := include "hokmd.name" . -}}
apiVersion: v1
kind: Secret
{{ include "hokmd.metadata" (list . "") }}
  annotations:
    # The volumes outlive the release too, and belong to this key.
    helm.sh/resource-policy: keep
data:
  {{- with lookup "v1" "Secret" .Release.Namespace $name }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $certificate := genSelfSignedCert "hokmd" nil (list "hokmd") 3650 }}
  cluster.key: {{ randBytes 32 | b64enc }}
  admin.token: {{ randAlphaNum 48 | b64enc }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
