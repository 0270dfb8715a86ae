# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hokmd-server
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
  annotations:
    checkov.io/skip1: CKV_K8S_11=A CPU limit pauses a node, and the others then suspect that it has failed
    checkov.io/skip2: CKV_K8S_15=A version's image never changes, and a launch must not depend on the registry
    checkov.io/skip3: CKV_K8S_43=The digest is known only after the operator has pushed the image
spec:
  # There is no `replicas`, so that applying this file again leaves the number of servers as it is.
  # A new pod gets its name only after an old server has begun to leave, so a surge would never be ready.
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  # Time for the rooms to get their copies before the next pod is replaced.
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: hokmd
      app.kubernetes.io/instance: "hokmd"
      app.kubernetes.io/component: server
  template:
    metadata:
      labels:
        app.kubernetes.io/name: hokmd
        app.kubernetes.io/instance: "hokmd"
        app.kubernetes.io/component: server
      annotations:
        # Otherwise the cluster autoscaler keeps each machine that has a pod with an emptyDir.
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: state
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
            app.kubernetes.io/component: server
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: hokmd
            app.kubernetes.io/instance: "hokmd"
            app.kubernetes.io/component: server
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
        command: [/bin/sh, /etc/hokmd/config/start-server]
        env:
        - {name: HOKMD_CONFIG, value: /etc/hokmd/config/hokmd.yaml}
        - {name: HOKMD_ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: HOKMD_MACHINE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: LAUNCH_IMAGE, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['hokmd/image']"}}}
        ports:
        - {name: admin, containerPort: 7801}
        # Holds the liveness probe back while the pod waits for its name. The scaler reads from it whether
        # the server was ever ready, and ends one that takes too long.
        startupProbe:
          httpGet: {path: /readyz, port: admin, scheme: HTTPS}
          periodSeconds: 1
          timeoutSeconds: 2
          failureThreshold: 3600
        readinessProbe:
          httpGet: {path: /readyz, port: admin, scheme: HTTPS}
          periodSeconds: 2
          timeoutSeconds: 2
        livenessProbe:
          httpGet: {path: /healthz, port: admin, scheme: HTTPS}
          periodSeconds: 10
          timeoutSeconds: 5
        # Begins to move the rooms; after SIGTERM the server waits until all have moved. The command fails
        # in a pod that has no server yet.
        lifecycle:
          preStop: {exec: {command: [/bin/sh, -c, hokmd drain || true]}}
        volumeMounts:
        - {name: config, mountPath: /etc/hokmd/config, readOnly: true}
        - {name: secret, mountPath: /etc/hokmd/secret, readOnly: true}
        - {name: state, mountPath: /var/lib/hokmd}
        - {name: pod, mountPath: /etc/hokmd/pod, readOnly: true}
      volumes:
      - {name: config, configMap: {name: hokmd-config}}
      # 288 is the mode 0440.
      - {name: secret, secret: {secretName: hokmd, defaultMode: 288}}
      - {name: state, emptyDir: {}}
      - name: pod
        downwardAPI:
          items:
          - {path: instance, fieldRef: {fieldPath: "metadata.labels['hokmd/instance']"}}
          - {path: image, fieldRef: {fieldPath: "metadata.annotations['hokmd/image']"}}
          - {path: options, fieldRef: {fieldPath: "metadata.annotations['hokmd/options']"}}
          - {path: zone, fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
          - {path: uid, fieldRef: {fieldPath: metadata.uid}}
