{{- include "hokmd.completeValues" . -}}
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
  {{- include "hokmd.webhookEgress" (list . (get $config "webhook-url")) | nindent 2 }}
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
  policyTypes: [Ingress]
  ingress:
  - ports: [{port: 8080}]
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
{{- $webhook := get .Values.site.config "webhook-url" | default (get $config "webhook-url") }}
{{- if or $webhook .Values.database.secret .Values.site.namespace }}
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
  {{- if or $webhook .Values.database.secret }}
  egress:
  {{- end }}
  {{- if .Values.database.secret }}
  {{- include "hokmd.egress" .Values.database.ports | nindent 2 }}
  {{- end }}
  {{- if $webhook }}
  {{- include "hokmd.webhookEgress" (list . $webhook) | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}
