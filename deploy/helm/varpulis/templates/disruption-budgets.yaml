{{- /* A budget for a single server would only keep its node from being drained. */ -}}
{{- if eq .Values.mode "cluster" }}
{{- range $role := list "coordinator" "worker" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "varpulis.name" $ }}-{{ $role }}
  labels: {{- include "varpulis.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "varpulis.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $role }}
{{- end }}
{{- end }}
