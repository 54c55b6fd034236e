apiVersion: v2
name: varpulis
description: Complex event processing, as one server or as a cluster that survives a node
type: application
version: 0.3.0
appVersion: 0.3.0
# A coordinator takes its number from the label apps.kubernetes.io/pod-index.
kubeVersion: ">=1.28.0-0"
