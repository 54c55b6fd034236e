{{/* What the names of all objects begin with. The longest one, the label of a coordinator's revision, may have 63 characters. */}}
{{- define "varpulis.name" -}}
{{- $name := ternary .Release.Name (printf "%s-varpulis" .Release.Name) (contains "varpulis" .Release.Name) -}}
{{- if gt (len $name) 40 }}{{ fail (printf "resource name prefix %s has more than 40 characters. Hint: use a shorter release name" $name) }}{{ end -}}
{{- $name -}}
{{- end }}

{{/* Selectors and claims cannot be changed, so these have no version. */}}
{{- define "varpulis.selector" -}}
app.kubernetes.io/name: varpulis
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "varpulis.labels" -}}
{{ include "varpulis.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- end }}

{{/* The kinds of pods, with spaces between them. Clients call the first. */}}
{{- define "varpulis.roles" -}}
{{ ternary "coordinator worker" "server" (eq .Values.mode "cluster") }}
{{- end }}

{{- define "varpulis.front" -}}
{{ include "varpulis.roles" . | splitList " " | first }}
{{- end }}

{{- define "varpulis.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
{{- end }}

{{- define "varpulis.port" -}}
{{ ternary 9100 9000 (eq . "coordinator") }}
{{- end }}

{{- define "varpulis.coordinators" -}}
{{- $name := printf "%s-coordinator" (include "varpulis.name" .) -}}
{{- range $number := list 1 2 3 }}{{ if gt $number 1 }},{{ end }}http://{{ $name }}-{{ $number }}.{{ $name }}:9100{{ end -}}
{{- end }}
