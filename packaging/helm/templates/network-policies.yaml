{{- if .Values.networkPolicy.enabled -}}
# Gossip and links only between the nodes, the admin port only for monitoring, and DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "hokmd.metadata" (list . "") }}
spec:
  podSelector:
    matchLabels:
      {{- include "hokmd.labels" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
  - ports: [{port: 7946, protocol: UDP}, {port: 7946}, {port: 7947}]
    from:
    - podSelector:
        matchLabels:
          {{- include "hokmd.labels" . | nindent 10 }}
  - ports: [{port: 7801}]
    from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: {{ quote .Values.monitoring.namespace }}}
  egress:
  - ports: [{port: 7946, protocol: UDP}, {port: 7946}, {port: 7947}]
    to:
    - podSelector:
        matchLabels:
          {{- include "hokmd.labels" . | nindent 10 }}
  - ports: [{port: 53, protocol: UDP}, {port: 53}]
  {{- $config := .Values.config | default dict }}
  {{- if and (get $config "webhook-url") (get $config "state-dir") }}
  # With a state-dir, servers post results too.
  {{- include "hokmd.urlEgress" (list .Values.site.webhookPorts (get $config "webhook-url")) | nindent 2 }}
  {{- end }}
  {{- if and (get $config "store-url-file") (get $config "state-dir") }}
  # With a state-dir, servers use the database too.
  {{- include "hokmd.egress" .Values.database.ports | nindent 2 }}
  {{- end }}
---
# Players reach the balancers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "hokmd.metadata" (list . "-balancer") }}
spec:
  podSelector:
    matchLabels:
      {{- include "hokmd.selector" (list . "balancer") | nindent 6 }}
  {{- $keys := include "hokmd.siteOption" (list . "auth-keys-url") }}
  policyTypes: [Ingress{{ if $keys }}, Egress{{ end }}]
  ingress:
  - ports: [{port: 8080}]
  {{- if $keys }}
  # The balancers fetch the keys for players' tokens.
  egress:
  {{- include "hokmd.urlEgress" (list (list) $keys) | nindent 2 }}
  {{- end }}
---
# The scaler reaches the API server, whose address differs from cluster to cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "hokmd.metadata" (list . "-scaler") }}
spec:
  podSelector:
    matchLabels:
      {{- include "hokmd.selector" (list . "scaler") | nindent 6 }}
  policyTypes: [Egress]
  egress:
  - ports:
    {{- range .Values.networkPolicy.apiServerPorts }}
    - port: {{ . }}
    {{- end }}
  {{- with (.Values.policy.provisioner).address }}
  {{- include "hokmd.egress" (list (include "hokmd.port" .)) | nindent 2 }}
  {{- end }}
{{- $webhook := include "hokmd.siteOption" (list . "webhook-url") }}
{{- $database := or .Values.database.secret (include "hokmd.siteOption" (list . "store-url-file")) }}
{{- if or $webhook $database .Values.site.namespace }}
---
# The site orders matches at the admin ports, and the nodes with volumes store and post the results.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "hokmd.metadata" (list . "-site") }}
spec:
  podSelector:
    matchLabels:
      {{- include "hokmd.labels" . | nindent 6 }}
      hokmd/voter: "true"
  policyTypes: [Ingress, Egress]
  {{- with .Values.site.namespace }}
  ingress:
  - ports: [{port: 7801}]
    from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: {{ quote . }}}
  {{- end }}
  {{- if or $webhook $database }}
  egress:
  {{- end }}
  {{- if $database }}
  {{- include "hokmd.egress" .Values.database.ports | nindent 2 }}
  {{- end }}
  {{- if $webhook }}
  {{- include "hokmd.urlEgress" (list .Values.site.webhookPorts $webhook) | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}
