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

{{/* A running cluster keeps its mode, because its pods cannot switch in one rollout. The key is looked up only for its length. */}}
{{- define "varpulis.memberTls" -}}
{{- $setting := .Values.memberTls | default "auto" -}}
{{- if eq $setting "auto" -}}
  {{- $setting = "none" -}}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-coordinator" (include "varpulis.name" .)) -}}
    {{- range (first .spec.template.spec.containers).env -}}
      {{- if eq .name "VARPULIS_MEMBER_TLS" }}{{ $setting = .value }}{{ end -}}
    {{- end -}}
  {{- else -}}
    {{- $key := lookup "v1" "Secret" .Release.Namespace .Values.secrets.keys | dig "data" "api-key" "" | b64dec -}}
    {{- if ge (len $key) 16 }}{{ $setting = "require" }}{{ end -}}
  {{- end -}}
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
