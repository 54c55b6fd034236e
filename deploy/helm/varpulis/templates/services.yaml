{{- $name := include "varpulis.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "varpulis.labels" . | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "varpulis.selector" . | nindent 4 }}
    app.kubernetes.io/component: {{ include "varpulis.front" . }}
  ports:
    - {name: http, port: {{ .Values.service.port }}, targetPort: http}
{{- range $role := include "varpulis.roles" . | splitList " " }}
---
# Gives each pod a name, also before it is ready and while it stops.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $role }}
  labels: {{- include "varpulis.labels" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $role }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "varpulis.selector" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $role }}
  ports:
    - {name: metrics, port: 9090, targetPort: metrics}
{{- end }}
