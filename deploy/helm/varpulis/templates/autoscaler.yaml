{{- with .Values.worker.autoscaling }}
{{- if .enabled -}}
{{- if ne $.Values.mode "cluster" }}{{ fail "worker.autoscaling is for workers, and a single server has none: set mode=cluster" }}{{ end -}}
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
