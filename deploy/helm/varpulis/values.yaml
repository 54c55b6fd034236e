# server (the default): one pod. cluster: three coordinators and some workers, at most one cluster per namespace.
# An upgrade that would change the mode is rejected.
mode: ""

image:
  repository: varpulis
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: [] # names of Secrets

# Names of existing Secrets. The chart does not create any.
secrets:
  # Required key: `api-key`. Optional keys: `admin-password` and `cluster-secret`.
  keys: varpulis
  # Must contain `credentials.yaml` with the connector profiles.
  credentials: ""

# Mutual TLS between the pods of a cluster: none, accept, connect or require. auto keeps the mode of a running cluster, and
# chooses require for a new one if Helm finds an `api-key` of at least 16 characters.
memberTls: auto

# Private networks that connectors may access, such as 10.0.0.0/8 for in-cluster brokers.
allowNetwork: []
logFormat: text
# Listen address of all ports. "::" accepts IPv4 and IPv6, and also works on nodes without IPv6; 0.0.0.0 accepts only IPv4.
bindAddress: "::"

# Environment of all pods, in the format of a container's `env` and `envFrom`.
env: []
envFrom: []

shutdown:
  delaySeconds: 5 # time to keep serving while the Service removes the pod from its endpoints
  handoverSeconds: 60 # timeout for draining a worker
  timeoutSeconds: 30 # timeout for completing requests and saving state

persistence:
  storageClass: "" # default: the cluster's default StorageClass
  # Delete makes `helm uninstall` delete the volumes, with all pipelines and their state.
  whenDeleted: Retain

serviceAccount:
  # Annotations for all service accounts, such as eks.amazonaws.com/role-arn.
  annotations: {}

server:
  args: [] # extra arguments for `varpulis server`
  storage: 10Gi
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []

coordinator:
  args: [] # extra arguments for `varpulis coordinator`
  # Elect the leader with the Lease varpulis-coordinator-leader. If false, etcd is used and pods need no RBAC permissions.
  lease: true
  # required: one coordinator per node, which needs three nodes. preferred: they may share a node, for test clusters.
  # auto: required, except in an upgrade of coordinators that already share a node.
  antiAffinity: auto
  # Must hold the journals (default: 4 GB) and checkpoints (default: 16 GB) of all pipelines. `args` can change these limits.
  storage: 30Gi
  # Delay between restarts in a rolling upgrade, so that etcd and JetStream can catch up.
  minReadySeconds: 30
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []

worker:
  args: [] # extra arguments for `varpulis server`
  replicas: 3
  # Scale on CPU utilization relative to the request. Overrides `replicas` and requires the metrics server.
  autoscaling: {enabled: false, minReplicas: 3, maxReplicas: 10, cpuPercent: 70}
  storage: 10Gi
  minReadySeconds: 10
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []

podAnnotations: {}
# Any user ID works. If the platform assigns one, set all three IDs to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Prevents Kubernetes from making the state files group-accessible at every start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

service:
  type: ClusterIP
  port: 9000

ingress:
  enabled: false
  className: ""
  host: ""
  tlsSecret: ""
  annotations: {}

networkPolicy:
  enabled: true
  # Peers allowed to access the API and metrics, in NetworkPolicy `from` format. Default: pods in this namespace. An empty list denies all.
  clients: [{podSelector: {}}]
  monitoring: [{podSelector: {}}]

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}

# Do not set this. It is missing when --reuse-values substitutes the defaults of an older chart for this file.
defaultsVersion: 2
