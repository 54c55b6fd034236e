{{- with .Values.worker.autoscaling }}
{{- if .enabled -}}
{{- if ne $.Values.mode "cluster" }}{{ fail "worker.autoscaling is enabled, but a single server has no workers. Hint: set mode=cluster" }}{{ end -}}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ include "varpulis.name" $ }}-worker
  labels: {{- include "varpulis.labels" $ | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: {{ include "varpulis.name" $ }}-worker}
  minReplicas: {{ .minReplicas }}
  maxReplicas: {{ .maxReplicas }}
  metrics:
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: {{ .cpuPercent }}}}
  behavior:
    # Each worker that goes hands its pipelines over first.
    scaleDown:
      policies: [{type: Pods, value: 1, periodSeconds: 120}]
{{- end }}
{{- end }}
