# Generated from the Helm chart by tools/manifests.py. Do not edit.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: varpulis-coordinator
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
spec:
  serviceName: varpulis-coordinator
  replicas: 3
  ordinals: {start: 1} # as --raft-node-id counts
  minReadySeconds: 30
  # No coordinator of a new cluster is ready before all three run, so OrderedReady would deadlock.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: varpulis
      app.kubernetes.io/instance: "varpulis"
      app.kubernetes.io/component: coordinator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: varpulis
        app.kubernetes.io/instance: "varpulis"
        app.kubernetes.io/component: coordinator
    spec:
      serviceAccountName: varpulis-coordinator
      automountServiceAccountToken: true
      # They would be variables that begin with VARPULIS_.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 55
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      # The spread constraint alone ignores cordoned nodes, so a drain would put two coordinators on one node.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: varpulis
                  app.kubernetes.io/instance: "varpulis"
                  app.kubernetes.io/component: coordinator
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: varpulis
              app.kubernetes.io/instance: "varpulis"
              app.kubernetes.io/component: coordinator
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: varpulis
              app.kubernetes.io/instance: "varpulis"
              app.kubernetes.io/component: coordinator
      containers:
        - name: varpulis
          image: "varpulis:0.5.0"
          imagePullPolicy: IfNotPresent
          command: [tini, --, varpulis]
          args:
            - coordinator
            - --raft-node-id=$(POD_INDEX)
            - --raft-peers=http://varpulis-coordinator-1.varpulis-coordinator:9100,http://varpulis-coordinator-2.varpulis-coordinator:9100,http://varpulis-coordinator-3.varpulis-coordinator:9100
            - --node-name=$(POD_NAME)
            - --engine-port=9120
            - --checkpoint-store=jetstream
            - --ha
            - "--bind=::"
            - --state-dir=/var/lib/varpulis/state
            - --metrics
            - "--metrics-bind=::"
            - --log-format=text
            - --drain-timeout=30s
            - --drain-delay=5s
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: VARPULIS_API_KEY, valueFrom: {secretKeyRef: {name: "varpulis", key: api-key}}}
            - {name: VARPULIS_ADMIN_PASSWORD, valueFrom: {secretKeyRef: {name: "varpulis", key: admin-password, optional: true}}}
            # For commands that `kubectl exec` runs.
            - {name: VARPULIS_SERVER, value: "http://127.0.0.1:9100"}
            - {name: POD_INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: VARPULIS_CLUSTER_SECRET, valueFrom: {secretKeyRef: {name: "varpulis", key: cluster-secret, optional: true}}}
            - {name: VARPULIS_MEMBER_TLS, value: require}
          ports:
            - {name: http, containerPort: 9100}
            - {name: metrics, containerPort: 9090}
          # Large states take their time, and a coordinator answers only once a second one runs.
          startupProbe: {httpGet: {path: /health/live, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
          livenessProbe: {httpGet: {path: /health/live, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /ready, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 2}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 250m
              memory: 1Gi
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/varpulis}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: temporary, emptyDir: {}}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 30Gi}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: varpulis-worker
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
spec:
  serviceName: varpulis-worker
  replicas: 3
  minReadySeconds: 10
  # No coordinator of a new cluster is ready before all three run, so OrderedReady would deadlock.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: varpulis
      app.kubernetes.io/instance: "varpulis"
      app.kubernetes.io/component: worker
  template:
    metadata:
      labels:
        app.kubernetes.io/name: varpulis
        app.kubernetes.io/instance: "varpulis"
        app.kubernetes.io/component: worker
    spec:
      serviceAccountName: varpulis
      automountServiceAccountToken: false
      # They would be variables that begin with VARPULIS_.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 110
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: varpulis
              app.kubernetes.io/instance: "varpulis"
              app.kubernetes.io/component: worker
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: varpulis
              app.kubernetes.io/instance: "varpulis"
              app.kubernetes.io/component: worker
      containers:
        - name: varpulis
          image: "varpulis:0.5.0"
          imagePullPolicy: IfNotPresent
          command: [tini, --, varpulis-worker]
          args:
            - --coordinator=http://varpulis-coordinator-1.varpulis-coordinator:9100,http://varpulis-coordinator-2.varpulis-coordinator:9100,http://varpulis-coordinator-3.varpulis-coordinator:9100
            - --advertise-address=http://$(POD_NAME).varpulis-worker:9000
            - "--bind=::"
            - --state-dir=/var/lib/varpulis/state
            - --metrics
            - "--metrics-bind=::"
            - --log-format=text
            - --drain-timeout=30s
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: VARPULIS_API_KEY, valueFrom: {secretKeyRef: {name: "varpulis", key: api-key}}}
            - {name: VARPULIS_WORKER_ID, value: $(POD_NAME)}
            - {name: VARPULIS_SERVER, value: "http://varpulis:9000"}
            - {name: VARPULIS_HANDOVER_SECONDS, value: "60"}
            - {name: VARPULIS_MEMBER_TLS, value: require}
          ports:
            - {name: http, containerPort: 9000}
            - {name: metrics, containerPort: 9090}
          # Large states take their time, and a coordinator answers only once a second one runs.
          startupProbe: {httpGet: {path: /health/live, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
          livenessProbe: {httpGet: {path: /health/live, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /ready, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 2}
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/varpulis}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: temporary, emptyDir: {}}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
