# Generated from the Helm chart by tools/manifests.py. Do not edit.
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
