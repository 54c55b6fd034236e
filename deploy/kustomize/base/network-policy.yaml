# Generated from the Helm chart by tools/manifests.py. Do not edit.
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
