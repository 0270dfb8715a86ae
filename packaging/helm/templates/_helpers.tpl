{{/* The prefix of all names. A StatefulSet's name, with "-balancer", may have 52 characters. */}}
{{- define "hokmd.name" -}}
{{ ternary .Release.Name (printf "%s-hokmd" .Release.Name) (contains "hokmd" .Release.Name) | replace "." "-" | trunc 43 | trimSuffix "-" }}
{{- end }}

{{- define "hokmd.secret" -}}
{{ .Values.existingSecret | default (include "hokmd.name" .) }}
{{- end }}

{{- define "hokmd.labels" -}}
app.kubernetes.io/name: hokmd
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Takes a list of the context and the suffix of the object's name. */}}
{{- define "hokmd.metadata" -}}
{{- $ := first . -}}
metadata:
  name: {{ include "hokmd.name" $ }}{{ last . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "hokmd.labels" $ | nindent 4 }}
{{- end }}

{{/* Takes a list of the context and a mode. */}}
{{- define "hokmd.selector" -}}
{{ include "hokmd.labels" (first .) }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/*
Helm reads the word `off` as false, which these keys do not accept. Takes a mapping, and returns it as
YAML with the word restored.
*/}}
{{- define "hokmd.withOff" -}}
{{- $values := deepCopy . -}}
{{- range list "mode" "durability" -}}
{{- if eq (toString (get $values .)) "false" }}{{ $_ := set $values . "off" }}{{ end -}}
{{- end -}}
{{ toYaml $values }}
{{- end }}

{{- define "hokmd.policy" -}}
{{- $provisioner := dict "type" "kubernetes" "deployment" (print (include "hokmd.name" .) "-server") -}}
{{- $fixed := dict "apiVersion" "hokmd/v1" "kind" "ScalingPolicy" "provisioner" $provisioner -}}
{{ include "hokmd.withOff" (mergeOverwrite $fixed .Values.policy) }}
{{- end }}

{{/* [::] includes IPv4, and works on a machine without IPv6. */}}
{{- define "hokmd.config" -}}
{{ include "hokmd.withOff" (mergeOverwrite (dict
  "join" (list (printf "%s-voters:7946" (include "hokmd.name" .)))
  "gossip" "[::]:7946"
  "link" "[::]:7947"
  "admin" "[::]:7801"
  "key-file" "/etc/hokmd/secret/cluster.key"
  "admin-token-file" "/etc/hokmd/secret/admin.token"
  "tls-cert" "/etc/hokmd/secret/tls.crt"
  "tls-key" "/etc/hokmd/secret/tls.key") .Values.config) }}
{{- end }}

{{/* How an HPA changes the number of servers. Takes whether it has the field `tolerance`. */}}
{{- define "hokmd.serverBehavior" -}}
# The policy has no cooldowns in a dry run. One pod at a time leaves each room a copy.
scaleDown:
  stabilizationWindowSeconds: 300
  policies: [{type: Pods, value: 1, periodSeconds: 30}]
{{- if . }}
  # By default an HPA ignores changes of up to 10 %, such as from 11 servers to 12.
  tolerance: "0"
scaleUp: {tolerance: "0"}
{{- end }}
{{- end }}

{{- define "hokmd.checkov" -}}
checkov.io/skip1: CKV_K8S_11=A CPU limit pauses a node, and the others then suspect that it has failed
checkov.io/skip2: CKV_K8S_15=A version's image never changes, and a launch must not depend on the registry
checkov.io/skip3: CKV_K8S_43=The digest is known only after the operator has pushed the image
{{- end }}

{{/* The port that a URL names, or nothing. `urlParse` would refuse some paths that hokmd accepts. */}}
{{- define "hokmd.namedPort" -}}
{{ regexFind "://[^/?#]*" (trim .) | regexFind ":[0-9]+$" | trimPrefix ":" }}
{{- end }}

{{/* The port to which a client of this URL connects. */}}
{{- define "hokmd.port" -}}
{{ include "hokmd.namedPort" . | default (trim . | lower | hasPrefix "http:" | ternary 80 443) }}
{{- end }}

{{/* An egress rule. Takes a list of ports, which must not be empty: that would allow all ports. */}}
{{- define "hokmd.egress" -}}
{{- $numbers := list -}}
{{- range . }}{{ $numbers = append $numbers (toString . | atoi) }}{{ end -}}
- ports:
  {{- range uniq $numbers }}
  - port: {{ . }}
  {{- end }}
{{- end }}

{{/* An option of the balancers and scalers, or nothing. Takes a list of the context and its name. */}}
{{- define "hokmd.siteOption" -}}
{{- $values := (first .).Values -}}
{{ get ($values.site.config | default dict) (last .) | default (get ($values.config | default dict) (last .)) }}
{{- end }}

{{/* The egress rule for a URL. Takes a list of the operator's ports and the URL. */}}
{{- define "hokmd.urlEgress" -}}
{{- $ports := first . | default list -}}
{{- if or (include "hokmd.namedPort" (last .)) (not $ports) -}}
{{- $ports = append $ports (include "hokmd.port" (last .)) -}}
{{- end -}}
{{ include "hokmd.egress" $ports }}
{{- end }}
