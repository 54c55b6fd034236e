# Generated from the Helm chart by tools/manifests.py. Do not edit.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: varpulis-coordinator
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
---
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
# The coordinators fill it in. One that they made would outlive the release, and a second release could take it without a word.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: varpulis-coordinator-leader
  # No version label: a coordinator that restores the Lease owns its labels, and changing one would be an apply conflict.
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
