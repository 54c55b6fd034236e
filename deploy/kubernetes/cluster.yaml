---
# Source: varpulis/templates/network-policy.yaml
# What goes out is left to --allow-network, which knows a pipeline's connections from those of the cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: varpulis
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: varpulis
      app.kubernetes.io/instance: "varpulis"
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: varpulis
              app.kubernetes.io/instance: "varpulis"
    - ports: [{port: http}]
      from:
        - podSelector: {}
    - ports: [{port: metrics}]
      from:
        - podSelector: {}

---
# Source: varpulis/templates/disruption-budgets.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: varpulis-coordinator
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: varpulis
      app.kubernetes.io/instance: "varpulis"
      app.kubernetes.io/component: coordinator
---
# Source: varpulis/templates/disruption-budgets.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: varpulis-worker
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: varpulis
      app.kubernetes.io/instance: "varpulis"
      app.kubernetes.io/component: worker

---
# Source: varpulis/templates/accounts.yaml
# It has no rights.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: varpulis
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
automountServiceAccountToken: false
---
# Source: varpulis/templates/accounts.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: varpulis-coordinator
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
---
# Source: varpulis/templates/accounts.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: varpulis-coordinator
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [varpulis-coordinator-leader], verbs: [get, update]}
  # To restore a deleted Lease. RBAC cannot restrict `create` by name.
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
---
# Source: varpulis/templates/accounts.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: varpulis-coordinator
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: varpulis-coordinator}
subjects:
  - {kind: ServiceAccount, name: varpulis-coordinator}
---
# Source: varpulis/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: varpulis
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/component: coordinator
  ports:
    - {name: http, port: 9000, targetPort: http}
---
# Source: varpulis/templates/services.yaml
# Gives each pod a name, also before it is ready and while it stops.
apiVersion: v1
kind: Service
metadata:
  name: varpulis-coordinator
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
    app.kubernetes.io/component: coordinator
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/component: coordinator
  ports:
    - {name: metrics, port: 9090, targetPort: metrics}
---
# Source: varpulis/templates/services.yaml
# Gives each pod a name, also before it is ready and while it stops.
apiVersion: v1
kind: Service
metadata:
  name: varpulis-worker
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
    app.kubernetes.io/component: worker
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/component: worker
  ports:
    - {name: metrics, port: 9090, targetPort: metrics}

---
# Source: varpulis/templates/statefulsets.yaml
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
# Source: varpulis/templates/statefulsets.yaml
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

---
# Source: varpulis/templates/accounts.yaml
# The coordinators fill it in. One that they made would outlive the release, and a second release could take it without a word.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: varpulis-coordinator-leader
  # No version label: a coordinator that restores the Lease owns its labels, and changing one would be an apply conflict.
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
