apiVersion: v2
name: varpulis
description: Complex event processing engine, as a single server or a highly available cluster
type: application
version: 0.5.0
appVersion: 0.5.0
# Coordinators read their ordinal from the apps.kubernetes.io/pod-index label.
kubeVersion: ">=1.28.0-0"
