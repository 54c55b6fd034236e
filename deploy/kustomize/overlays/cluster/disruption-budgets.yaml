# Generated from the Helm chart by tools/manifests.py. Do not edit.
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
