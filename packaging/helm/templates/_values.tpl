{{/*
Adds the missing values of files/added-values.yaml to .Values. Each template begins with this call,
because Helm promises no order of templates.
*/}}
{{- define "hokmd.completeValues" -}}
{{- $added := .Files.Get "files/added-values.yaml" | fromYaml -}}
{{- /* Only the values of 0.2.0 get its timeouts. In later values, an operator has removed the key. */ -}}
{{- if and (hasKey .Values.balancer "cpuPercent") (hasKey (.Values.keda | default dict) "exactSteps") -}}
{{- $_ := set $added.gateway "timeouts" dict -}}
{{- end -}}
{{- range $name, $section := $added -}}
{{- $given := index $.Values $name -}}
{{- if kindIs "invalid" $given -}}
{{- $_ := set $.Values $name $section -}}
{{- else if kindIs "map" $section -}}
{{- /* `merge` would also replace false, 0 and empty values. */ -}}
{{- range $key, $value := $section -}}
{{- if not (hasKey $given $key) }}{{ $_ := set $given $key $value }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
