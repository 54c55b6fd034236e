{{- if .Values.networkPolicy.enabled -}}
# What goes out is left to --allow-network, which knows a pipeline's connections from those of the cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "varpulis.name" . }}
  labels: {{- include "varpulis.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "varpulis.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "varpulis.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.clients }}
    - ports: [{port: http}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - ports: [{port: metrics}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
