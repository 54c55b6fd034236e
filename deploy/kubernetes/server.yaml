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
    app.kubernetes.io/component: server
  ports:
    - {name: http, port: 9000, targetPort: http}
---
# Source: varpulis/templates/services.yaml
# Gives each pod a name, also before it is ready and while it stops.
apiVersion: v1
kind: Service
metadata:
  name: varpulis-server
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
    app.kubernetes.io/component: server
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/component: server
  ports:
    - {name: metrics, port: 9090, targetPort: metrics}

---
# Source: varpulis/templates/statefulsets.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: varpulis-server
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
spec:
  serviceName: varpulis-server
  replicas: 1
  # No coordinator of a new cluster is ready before all three run, so OrderedReady would deadlock.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: varpulis
      app.kubernetes.io/instance: "varpulis"
      app.kubernetes.io/component: server
  template:
    metadata:
      labels:
        app.kubernetes.io/name: varpulis
        app.kubernetes.io/instance: "varpulis"
        app.kubernetes.io/component: server
    spec:
      serviceAccountName: varpulis
      automountServiceAccountToken: false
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
      containers:
        - name: varpulis
          image: "varpulis:0.5.0"
          imagePullPolicy: IfNotPresent
          command: [tini, --, varpulis]
          args:
            - server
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
            - {name: VARPULIS_SERVER, value: "http://127.0.0.1:9000"}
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
          requests: {storage: 10Gi}
