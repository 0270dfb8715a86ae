# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hokmd-balancer
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
  annotations:
    checkov.io/skip1: CKV_K8S_11=A CPU limit pauses a node, and the others then suspect that it has failed
    checkov.io/skip2: CKV_K8S_15=A version's image never changes, and a launch must not depend on the registry
    checkov.io/skip3: CKV_K8S_43=The digest is known only after the operator has pushed the image
spec:
  replicas: 2
  serviceName: hokmd-voters
  # No node is ready before a majority runs.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: hokmd
      app.kubernetes.io/instance: "hokmd"
      app.kubernetes.io/component: balancer
  # With their votes and the rooms on disk, these nodes continue the cluster after the loss of all pods.
  volumeClaimTemplates:
  - metadata: {name: state}
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 2Gi}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: hokmd
        app.kubernetes.io/instance: "hokmd"
        app.kubernetes.io/component: balancer
        hokmd/voter: "true"
    spec:
      automountServiceAccountToken: false
      # The variables for a Service called hokmd would look like options.
      enableServiceLinks: false
      # A node needs up to 75 s after SIGTERM, and the preStop hook comes before that.
      terminationGracePeriodSeconds: 90
      nodeSelector: {"kubernetes.io/arch":"amd64"}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise each start would open the private files of a volume to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # ScheduleAnyway lets the other zones replace the pods of one that has failed.
      topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: hokmd
            app.kubernetes.io/instance: "hokmd"
            hokmd/voter: "true"
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: hokmd
            app.kubernetes.io/instance: "hokmd"
            hokmd/voter: "true"
      # The constraints above would allow all balancers, or all scalers, on one machine.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: topology.kubernetes.io/zone
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: hokmd
                  app.kubernetes.io/instance: "hokmd"
                  app.kubernetes.io/component: balancer
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: hokmd
                  app.kubernetes.io/instance: "hokmd"
                  app.kubernetes.io/component: balancer
      containers:
      - name: hokmd
        image: hokmd:0.7.0
        imagePullPolicy: IfNotPresent
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        args:
        - --mode=balancer
        - --state-dir=/var/lib/hokmd
        - --audit-log=/var/lib/hokmd/audit.log
        # More than half of the balancers and scalers, so that they can't found two clusters.
        - --bootstrap-expect=3
        env:
        - {name: HOKMD_CONFIG, value: /etc/hokmd/config/hokmd.yaml}
        - {name: HOKMD_ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: HOKMD_MACHINE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: HOKMD_PLAYERS, value: "[::]:8080"}
        ports:
        - {name: admin, containerPort: 7801}
        - {name: players, containerPort: 8080}
        readinessProbe:
          httpGet: {path: /readyz, port: admin, scheme: HTTPS}
          periodSeconds: 2
          timeoutSeconds: 2
        livenessProbe:
          httpGet: {path: /healthz, port: admin, scheme: HTTPS}
          periodSeconds: 10
          timeoutSeconds: 5
        # Proxies must stop sending players here before the balancer tells its own to reconnect.
        lifecycle:
          preStop: {sleep: {seconds: 5}}
        volumeMounts:
        - {name: config, mountPath: /etc/hokmd/config, readOnly: true}
        - {name: secret, mountPath: /etc/hokmd/secret, readOnly: true}
        - {name: state, mountPath: /var/lib/hokmd}
      volumes:
      - {name: config, configMap: {name: hokmd-config}}
      # 288 is the mode 0440.
      - {name: secret, secret: {secretName: hokmd, defaultMode: 288}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hokmd-scaler
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
  annotations:
    checkov.io/skip1: CKV_K8S_11=A CPU limit pauses a node, and the others then suspect that it has failed
    checkov.io/skip2: CKV_K8S_15=A version's image never changes, and a launch must not depend on the registry
    checkov.io/skip3: CKV_K8S_43=The digest is known only after the operator has pushed the image
    checkov.io/skip4: CKV_K8S_38=The scaler needs its token to scale the servers
spec:
  replicas: 3
  serviceName: hokmd-voters
  # No node is ready before a majority runs.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: hokmd
      app.kubernetes.io/instance: "hokmd"
      app.kubernetes.io/component: scaler
  # With their votes and the rooms on disk, these nodes continue the cluster after the loss of all pods.
  volumeClaimTemplates:
  - metadata: {name: state}
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 2Gi}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: hokmd
        app.kubernetes.io/instance: "hokmd"
        app.kubernetes.io/component: scaler
        hokmd/voter: "true"
    spec:
      serviceAccountName: hokmd-scaler
      automountServiceAccountToken: true
      # The variables for a Service called hokmd would look like options.
      enableServiceLinks: false
      # A node needs up to 75 s after SIGTERM, and the preStop hook comes before that.
      terminationGracePeriodSeconds: 90
      nodeSelector: {"kubernetes.io/arch":"amd64"}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise each start would open the private files of a volume to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # ScheduleAnyway lets the other zones replace the pods of one that has failed.
      topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: hokmd
            app.kubernetes.io/instance: "hokmd"
            hokmd/voter: "true"
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: hokmd
            app.kubernetes.io/instance: "hokmd"
            hokmd/voter: "true"
      # The constraints above would allow all balancers, or all scalers, on one machine.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: topology.kubernetes.io/zone
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: hokmd
                  app.kubernetes.io/instance: "hokmd"
                  app.kubernetes.io/component: scaler
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: hokmd
                  app.kubernetes.io/instance: "hokmd"
                  app.kubernetes.io/component: scaler
      containers:
      - name: hokmd
        image: hokmd:0.7.0
        imagePullPolicy: IfNotPresent
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        args:
        - --mode=scaler
        - --state-dir=/var/lib/hokmd
        - --audit-log=/var/lib/hokmd/audit.log
        # More than half of the balancers and scalers, so that they can't found two clusters.
        - --bootstrap-expect=3
        - --policy=/etc/hokmd/policy/policy.yaml
        env:
        - {name: HOKMD_CONFIG, value: /etc/hokmd/config/hokmd.yaml}
        - {name: HOKMD_ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: HOKMD_MACHINE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        ports:
        - {name: admin, containerPort: 7801}
        readinessProbe:
          httpGet: {path: /readyz, port: admin, scheme: HTTPS}
          periodSeconds: 2
          timeoutSeconds: 2
        livenessProbe:
          httpGet: {path: /healthz, port: admin, scheme: HTTPS}
          periodSeconds: 10
          timeoutSeconds: 5
        volumeMounts:
        - {name: config, mountPath: /etc/hokmd/config, readOnly: true}
        - {name: secret, mountPath: /etc/hokmd/secret, readOnly: true}
        - {name: state, mountPath: /var/lib/hokmd}
        - {name: policy, mountPath: /etc/hokmd/policy, readOnly: true}
      volumes:
      - {name: config, configMap: {name: hokmd-config}}
      # 288 is the mode 0440.
      - {name: secret, secret: {secretName: hokmd, defaultMode: 288}}
      - {name: policy, configMap: {name: hokmd-policy}}
