{{- /* Renders nothing. Rejects changes that would replace the installation or lose a volume. */ -}}
{{- $name := include "varpulis.name" . -}}
{{- $mode := .Values.mode | default "server" -}}
{{- $installed := dict -}}
{{- range $role, $its_mode := dict "server" "server" "coordinator" "cluster" "worker" "cluster" -}}
  {{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-%s" $name $role) -}}
    {{- $_ := set $installed $role . -}}
    {{- if ne $mode $its_mode -}}
      {{- fail (printf "release %s has mode=%s, which cannot be changed to mode=%s. Hint: --set and --values discard the release's other values unless you add --reset-then-reuse-values. To change the mode, install a new release" $.Release.Name $its_mode $mode) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- /* Also protects a cluster from `helm template`, where lookup finds nothing. */ -}}
{{- if not (or .Values.mode $installed.server) -}}
  {{- with include "varpulis.workerSettings" . -}}
    {{- fail (printf "%s: the default mode is a single server, which has no workers. Hint: set mode=cluster, or mode=server to ignore the worker settings" .) -}}
  {{- end -}}
{{- end -}}

{{- /* Kubernetes applies a new retention policy only to claims that have a pod. */ -}}
{{- if and $installed.worker (eq (include "varpulis.whenDeleted" .) "Retain") -}}
  {{- $owned := list -}}
  {{- range $claim := (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items -}}
    {{- $ordinal := $claim.metadata.name | splitList "-" | last | atoi -}}
    {{- range $claim.metadata.ownerReferences -}}
      {{- if and (eq .uid $installed.worker.metadata.uid) (ge $ordinal (int $installed.worker.spec.replicas)) -}}
        {{- $owned = append $owned $claim.metadata.name -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- with $owned -}}
    {{- fail (printf `the volumes of scaled-down workers would still be deleted at uninstall, despite persistence.whenDeleted=Retain. Hint: run this command, then retry: kubectl --namespace %s patch pvc %s --type merge -p '{"metadata":{"ownerReferences":null}}'` $.Release.Namespace (join " " .)) -}}
  {{- end -}}
{{- end -}}
