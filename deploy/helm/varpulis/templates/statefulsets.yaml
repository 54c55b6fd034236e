{{- $name := include "varpulis.name" . }}
{{- range $role := include "varpulis.roles" . | splitList " " }}
{{- $own := get $.Values $role }}
{{- $selector := printf "%s\napp.kubernetes.io/component: %s" (include "varpulis.selector" $) $role }}
{{- $shutdown := $.Values.shutdown }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-{{ $role }}
  labels: {{- include "varpulis.labels" $ | nindent 4 }}
spec:
  serviceName: {{ $name }}-{{ $role }}
  {{- if eq $role "server" }}
  replicas: 1
  {{- else if eq $role "coordinator" }}
  replicas: 3
  ordinals: {start: 1} # as --raft-node-id counts
  {{- else if not $own.autoscaling.enabled }}
  replicas: {{ $own.replicas }}
  {{- else }}
  {{- /* An upgrade that left the number out would set it back to one. */}}
  {{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-worker" $name) }}
  replicas: {{ .spec.replicas }}
  {{- end }}
  {{- end }}
  {{- with $own.minReadySeconds }}
  minReadySeconds: {{ . }}
  {{- end }}
  # No coordinator of a new cluster is ready before all three run, so OrderedReady would deadlock.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: {{ include "varpulis.whenDeleted" $ }}, whenScaled: Retain}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- $selector | nindent 8 }}
      {{- with $.Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- $has_lease := and (eq $role "coordinator") $.Values.coordinator.lease }}
      serviceAccountName: {{ $name }}{{ if $has_lease }}-coordinator{{ end }}
      automountServiceAccountToken: {{ $has_lease }}
      # They would be variables that begin with VARPULIS_.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add $shutdown.timeoutSeconds (ternary $shutdown.handoverSeconds $shutdown.delaySeconds (eq $role "worker")) 20 }}
      {{- include "varpulis.podSettings" (dict "root" $ "role" $role) | nindent 6 }}
      {{- if and (eq $role "coordinator") (eq (include "varpulis.antiAffinity" $) "required") }}
      # The spread constraint alone ignores cordoned nodes, so a drain would put two coordinators on one node.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- $selector | nindent 18 }}
      {{- end }}
      {{- if ne $role "server" }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (eq $role "coordinator") }}
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
      {{- end }}
      containers:
        - {{ include "varpulis.container" (dict "root" $ "role" $role) | indent 10 | trim }}
      volumes:
        - {name: temporary, emptyDir: {}}
        {{- with $.Values.secrets.credentials }}
        - {name: credentials, secret: {secretName: {{ quote . }}}}
        - {name: private, emptyDir: {medium: Memory}}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ $own.storage }}}
{{- end }}
