{{- $name := include "varpulis.name" . -}}
# It has no rights.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "varpulis.labels" . | nindent 4 }}
  {{- with (.Values.serviceAccount).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- if and (eq .Values.mode "cluster") .Values.coordinator.lease }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-coordinator
  labels: {{- include "varpulis.labels" . | nindent 4 }}
  {{- with (.Values.serviceAccount).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-coordinator
  labels: {{- include "varpulis.labels" . | nindent 4 }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [varpulis-coordinator-leader], verbs: [get, update]}
  # To restore a deleted Lease. RBAC cannot restrict `create` by name.
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-coordinator
  labels: {{- include "varpulis.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-coordinator}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-coordinator}
---
# The coordinators fill it in. One that they made would outlive the release, and a second release could take it without a word.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: varpulis-coordinator-leader
  # No version label: a coordinator that restores the Lease owns its labels, and changing one would be an apply conflict.
  labels: {{- include "varpulis.selector" . | nindent 4 }}
{{- end }}
