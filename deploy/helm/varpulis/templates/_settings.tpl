{{/* Effective settings. With --reuse-values, .Values has the defaults of the installed chart, so newer keys may be missing. */}}

{{/* Delete was the default of charts without defaultsVersion, where it does not show that the user chose it. */}}
{{- define "varpulis.whenDeleted" -}}
{{ ternary .Values.persistence.whenDeleted "Retain" (hasKey .Values "defaultsVersion") }}
{{- end }}

{{/* Coordinators that share a node may have no other node, or volumes that cannot move. */}}
{{- define "varpulis.antiAffinity" -}}
{{- $setting := .Values.coordinator.antiAffinity | default "auto" -}}
{{- if eq $setting "auto" -}}
  {{- $nodes := list -}}
  {{- range $number := list 1 2 3 -}}
    {{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-coordinator-%d" (include "varpulis.name" $) $number) -}}
    {{- with ($pod.spec).nodeName }}{{ $nodes = append $nodes . }}{{ end -}}
  {{- end -}}
  {{- $setting = ternary "required" "preferred" (eq (len $nodes) (len (uniq $nodes))) -}}
{{- end -}}
{{- $setting -}}
{{- end }}

{{/* A template cannot read values.yaml. If this copy differs from it, rendering the default values fails. */}}
{{- define "varpulis.workerDefaults" -}}
args: []
replicas: 3
autoscaling: {enabled: false, minReplicas: 3, maxReplicas: 10, cpuPercent: 70}
storage: 10Gi
minReadySeconds: 10
resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
nodeSelector: {}
tolerations: []
{{- end }}

{{/* The names of the worker settings that differ from their defaults. */}}
{{- define "varpulis.workerSettings" -}}
{{- $defaults := include "varpulis.workerDefaults" . | fromYaml -}}
{{- $changed := list -}}
{{- range $key, $value := .Values.worker -}}
  {{- if ne (toJson $value) (toJson (get $defaults $key)) }}{{ $changed = append $changed (printf "worker.%s" $key) }}{{ end -}}
{{- end -}}
{{- join ", " $changed -}}
{{- end }}
