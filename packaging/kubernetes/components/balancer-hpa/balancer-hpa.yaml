# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
# These balancers have no disks, so they come and go without a change of the voters or of the store.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hokmd-edge
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
  annotations:
    checkov.io/skip1: CKV_K8S_11=A CPU limit pauses a node, and the others then suspect that it has failed
    checkov.io/skip2: CKV_K8S_15=A version's image never changes, and a launch must not depend on the registry
    checkov.io/skip3: CKV_K8S_43=The digest is known only after the operator has pushed the image
spec:
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: hokmd
      app.kubernetes.io/instance: "hokmd"
      app.kubernetes.io/component: balancer
      hokmd/voter: "false"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: hokmd
        app.kubernetes.io/instance: "hokmd"
        app.kubernetes.io/component: balancer
        hokmd/voter: "false"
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
        env:
        - {name: HOKMD_CONFIG, value: /etc/hokmd/config/hokmd.yaml}
        - {name: HOKMD_ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: HOKMD_MACHINE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: HOKMD_PLAYERS, value: "[::]:8080"}
        # Sends the entries of its audit log to the scaler's.
        - {name: HOKMD_INSTANCE_INHERITED, value: audit-log=scaler}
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
      volumes:
      - {name: config, configMap: {name: hokmd-config}}
      # 288 is the mode 0440.
      - {name: secret, secret: {secretName: hokmd, defaultMode: 288}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: hokmd-balancer
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: hokmd-edge}
  minReplicas: 1
  maxReplicas: 8
  metrics:
  - type: Resource
    resource:
      name: cpu
      target: {type: Utilization, averageUtilization: 75}
  behavior:
    # The players of a balancer that leaves move to the others, which costs these a handshake for each.
    scaleDown:
      stabilizationWindowSeconds: 900
      policies: [{type: Pods, value: 1, periodSeconds: 300}]
