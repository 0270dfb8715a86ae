{{/* Where a pod runs, and as which user. Takes a list of the context and the mode. */}}
{{- define "hokmd.podSettings" -}}
{{- $ := first . -}}
{{- $own := get $.Values (last .) -}}
{{- $machines := deepCopy ($own.nodeSelector | default dict) -}}
{{- with $.Values.image.architecture }}
{{- $machines = merge $machines (dict "kubernetes.io/arch" .) }}
{{- end }}
{{- range $key, $value := dict "imagePullSecrets" $.Values.image.pullSecrets "nodeSelector" $machines "tolerations" $own.tolerations }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise each start would open the private files of a volume to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* A container's image and limits. Takes a list of the context and the mode. */}}
{{- define "hokmd.containerSettings" -}}
{{- $ := first . -}}
image: {{ $.Values.image.repository }}:{{ $.Values.image.tag | default $.Chart.AppVersion }}
imagePullPolicy: {{ $.Values.image.pullPolicy }}
resources:
  {{- toYaml (get $.Values (last .)).resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The pod template of a node. Takes a list of the context, "diskless" for such a balancer, and the mode. */}}
{{- define "hokmd.pod" -}}
{{- $ := first . -}}
{{- $mode := last . -}}
{{- $isDiskless := eq (index . 1) "diskless" -}}
{{- $name := include "hokmd.name" $ -}}
{{- $acts := eq $.Values.scaledBy "hokmd" -}}
{{- $siteSecret := and (ne $mode "server") $.Values.site.secret -}}
{{- $database := and (ne $mode "server") (not $isDiskless) $.Values.database.secret -}}
{{- $brand := and (eq $mode "balancer") $.Values.site.brand -}}
metadata:
  labels:
    {{- include "hokmd.selector" . | nindent 4 }}
    {{- if ne $mode "server" }}
    hokmd/voter: {{ not $isDiskless | quote }}
    {{- end }}
  {{- $checksum := cat (include "hokmd.config" $) ($.Files.Get "files/start-server") | sha256sum | quote }}
  {{- if eq $mode "server" }}
  annotations:
    checksum/config: {{ $checksum }}
    # Otherwise the cluster autoscaler keeps each machine that has a pod with an emptyDir.
    cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: state
  {{- else }}
  annotations: {checksum/config: {{ $checksum }}}
  {{- end }}
spec:
  {{- if eq $mode "scaler" }}
  serviceAccountName: {{ $name }}-scaler
  {{- end }}
  automountServiceAccountToken: {{ eq $mode "scaler" }}
  # The variables for a Service called hokmd would look like options.
  enableServiceLinks: false
  # A node needs up to 75 s after SIGTERM, and the preStop hook comes before that.
  terminationGracePeriodSeconds: 90
  {{- include "hokmd.podSettings" . | trim | nindent 2 }}
  # ScheduleAnyway lets the other zones replace the pods of one that has failed.
  topologySpreadConstraints:
  {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
  - topologyKey: {{ . }}
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- include "hokmd.labels" $ | nindent 8 }}
        {{ eq $mode "server" | ternary "app.kubernetes.io/component: server" "hokmd/voter: \"true\"" }}
  {{- end }}
  {{- if ne $mode "server" }}
  # The constraints above would allow all balancers, or all scalers, on one machine.
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
      - weight: 100
        podAffinityTerm:
          topologyKey: {{ . }}
          labelSelector:
            matchLabels:
              {{- include "hokmd.selector" (list $ $mode) | nindent 14 }}
      {{- end }}
  {{- end }}
  containers:
  - name: hokmd
    {{- include "hokmd.containerSettings" . | nindent 4 }}
    {{- if eq $mode "server" }}
    command: [/bin/sh, /etc/hokmd/config/start-server{{ if not $acts }}, --self-named{{ end }}]
    {{- else }}
    args:
    - --mode={{ $mode }}
    {{- if not $isDiskless }}
    - --state-dir=/var/lib/hokmd
    - --audit-log=/var/lib/hokmd/audit.log
    # More than half of the balancers and scalers, so that they can't found two clusters.
    - --bootstrap-expect={{ div (add $.Values.balancer.replicas $.Values.scaler.replicas) 2 | add1 | max 3 }}
    {{- end }}
    {{- range $option, $value := include "hokmd.withOff" ($.Values.site.config | default dict) | fromYaml }}
    {{- /* Helm would print 1000000 as 1e+06. */}}
    {{- if kindIs "float64" $value }}{{ $value = toJson $value }}{{ end }}
    - {{ printf "--%s=%s" $option (join "," $value) | quote }}
    {{- end }}
    {{- end }}
    {{- if $database }}
    - --store-url-file=/etc/hokmd/database/{{ $.Values.database.key }}
    {{- end }}
    {{- if $brand }}
    - --brand-dir=/etc/hokmd/brand
    {{- end }}
    {{- if eq $mode "scaler" }}
    - --policy=/etc/hokmd/policy/policy.yaml
    {{- if not $acts }}
    - --dry-run=true
    {{- end }}
    {{- end }}
    env:
    - {name: HOKMD_CONFIG, value: /etc/hokmd/config/hokmd.yaml}
    - {name: HOKMD_ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    - {name: HOKMD_MACHINE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
    {{- if and (eq $mode "balancer") (not $.Values.config.players) }}
    - {name: HOKMD_PLAYERS, value: "[::]:8080"}
    {{- end }}
    {{- if $isDiskless }}
    # Sends the entries of its audit log to the scaler's.
    - {name: HOKMD_INSTANCE_INHERITED, value: audit-log=scaler}
    {{- end }}
    {{- if eq $mode "server" }}
    - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
    - {name: LAUNCH_IMAGE, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['hokmd/image']"}}}
    {{- end }}
    ports:
    - {name: admin, containerPort: 7801}
    {{- if eq $mode "balancer" }}
    - {name: players, containerPort: 8080}
    {{- end }}
    {{- if eq $mode "server" }}
    # Holds the liveness probe back while the pod waits for its name. The scaler reads from it whether
    # the server was ever ready, and ends one that takes too long.
    startupProbe:
      httpGet: {path: /readyz, port: admin, scheme: HTTPS}
      periodSeconds: 1
      timeoutSeconds: 2
      failureThreshold: 3600
    {{- end }}
    readinessProbe:
      httpGet: {path: /readyz, port: admin, scheme: HTTPS}
      periodSeconds: 2
      timeoutSeconds: 2
    livenessProbe:
      httpGet: {path: /healthz, port: admin, scheme: HTTPS}
      periodSeconds: 10
      timeoutSeconds: 5
    {{- if eq $mode "server" }}
    # Begins to move the rooms; after SIGTERM the server waits until all have moved. The command fails
    # in a pod that has no server yet.
    lifecycle:
      preStop: {exec: {command: [/bin/sh, -c, hokmd drain || true]}}
    {{- else if eq $mode "balancer" }}
    # Proxies must stop sending players here before the balancer tells its own to reconnect.
    lifecycle:
      preStop: {sleep: {seconds: 5}}
    {{- end }}
    volumeMounts:
    - {name: config, mountPath: /etc/hokmd/config, readOnly: true}
    - {name: secret, mountPath: /etc/hokmd/secret, readOnly: true}
    {{- if not $isDiskless }}
    - {name: state, mountPath: /var/lib/hokmd}
    {{- end }}
    {{- if $database }}
    - {name: database, mountPath: /etc/hokmd/database, readOnly: true}
    {{- end }}
    {{- if $siteSecret }}
    - {name: site, mountPath: /etc/hokmd/site, readOnly: true}
    {{- end }}
    {{- if $brand }}
    - {name: brand, mountPath: /etc/hokmd/brand, readOnly: true}
    {{- end }}
    {{- if eq $mode "server" }}
    - {name: pod, mountPath: /etc/hokmd/pod, readOnly: true}
    {{- else if eq $mode "scaler" }}
    - {name: policy, mountPath: /etc/hokmd/policy, readOnly: true}
    {{- end }}
  volumes:
  - {name: config, configMap: {name: {{ $name }}-config}}
  # 288 is the mode 0440.
  - {name: secret, secret: {secretName: {{ include "hokmd.secret" $ }}, defaultMode: 288}}
  {{- if $database }}
  - {name: database, secret: {secretName: {{ quote $database }}, defaultMode: 288}}
  {{- end }}
  {{- if $siteSecret }}
  - {name: site, secret: {secretName: {{ quote $siteSecret }}, defaultMode: 288}}
  {{- end }}
  {{- if $brand }}
  - {name: brand, configMap: {name: {{ quote $brand }}}}
  {{- end }}
  {{- if eq $mode "server" }}
  - {name: state, emptyDir: {}}
  - name: pod
    downwardAPI:
      items:
      - {path: instance, fieldRef: {fieldPath: "metadata.labels['hokmd/instance']"}}
      - {path: image, fieldRef: {fieldPath: "metadata.annotations['hokmd/image']"}}
      - {path: options, fieldRef: {fieldPath: "metadata.annotations['hokmd/options']"}}
      - {path: zone, fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
      - {path: uid, fieldRef: {fieldPath: metadata.uid}}
  {{- else if eq $mode "scaler" }}
  - {name: policy, configMap: {name: {{ $name }}-policy}}
  {{- end }}
{{- end }}
