# server (the default): one pod. cluster: three coordinators and some workers, at most one cluster per namespace.
# An upgrade that would change the mode is rejected.
mode: ""

image:
  repository: varpulis
  tag: "" # without it the appVersion of the chart
  pullPolicy: IfNotPresent
  pullSecrets: [] # names of Secrets

# Names of Secrets that you make. The chart holds no secret.
secrets:
  # Has `api-key`, and may have `admin-password` and `cluster-secret`.
  keys: varpulis
  # Has `credentials.yaml`, with the profiles of connectors.
  credentials: ""

# What connectors may reach beside the public network, such as 10.0.0.0/8 for brokers in Kubernetes.
allowNetwork: []
logFormat: text
# Listen address of all ports. "::" accepts IPv4 and IPv6, and also works on nodes without IPv6; 0.0.0.0 accepts only IPv4.
bindAddress: "::"

# For all pods, as in a container's `env` and `envFrom`.
env: []
envFrom: []

shutdown:
  delaySeconds: 5 # a pod serves on, until the Service sends clients elsewhere
  handoverSeconds: 60 # at most, for a worker's pipelines to move away
  timeoutSeconds: 30 # at most, for requests and for saving states

persistence:
  storageClass: "" # without it the default one
  # Delete makes `helm uninstall` delete the volumes, with all pipelines and their state.
  whenDeleted: Retain

serviceAccount:
  # For the accounts of all roles, such as eks.amazonaws.com/role-arn.
  annotations: {}

server:
  args: [] # further options of `varpulis server`
  storage: 10Gi
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []

coordinator:
  args: [] # further options of `varpulis coordinator`
  # The Lease varpulis-coordinator-leader says who leads. With false etcd does, and no pod needs rights in Kubernetes.
  lease: true
  # required: one coordinator per node, which needs three nodes. preferred: they may share a node, for test clusters.
  # auto: required, except in an upgrade of coordinators that already share a node.
  antiAffinity: auto
  # Has to hold the journals and checkpoints of all pipelines: 4 GB and 16 GB, unless `args` say otherwise.
  storage: 30Gi
  # Between two restarts of an upgrade, for etcd and JetStream to catch up.
  minReadySeconds: 30
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []

worker:
  args: [] # further options of `varpulis server`
  replicas: 3
  # By the use of processors, as a share of the request; it replaces `replicas`, and needs the metrics server.
  autoscaling: {enabled: false, minReplicas: 3, maxReplicas: 10, cpuPercent: 70}
  storage: 10Gi
  minReadySeconds: 10
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []

podAnnotations: {}
# Any user id will do. Where the platform chooses one, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Else each start would open the files of the state to the group.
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
  # Who may call, and who may read the metrics, as in the `from` of a NetworkPolicy. As it is: the pods of this namespace. An empty list: nobody.
  clients: [{podSelector: {}}]
  monitoring: [{podSelector: {}}]

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}

# Do not set this. It is missing when --reuse-values substitutes the defaults of an older chart for this file.
defaultsVersion: 2
