{{/* The container of a pod. Takes `root` and `role`. */}}
{{- define "varpulis.container" -}}
{{- $values := .root.Values -}}
{{- $name := include "varpulis.name" .root -}}
{{- $program := ternary "varpulis-worker" "varpulis" (eq .role "worker") -}}
{{- $bind := $values.bindAddress | default "::" -}}
name: varpulis
image: {{ include "varpulis.image" .root }}
imagePullPolicy: {{ $values.image.pullPolicy }}
{{- if $values.secrets.credentials }}
# The files of a Secret are readable by the group, and Varpulis takes credentials only from a file that is its user's alone.
command: [tini, --, sh, -ec, '(umask 077; cat /etc/varpulis/credentials.yaml >"$VARPULIS_CREDENTIALS"); exec "$0" "$@"', {{ $program }}]
{{- else }}
command: [tini, --, {{ $program }}]
{{- end }}
args:
  {{- if eq .role "server" }}
  - server
  {{- else if eq .role "coordinator" }}
  - coordinator
  - --raft-node-id=$(POD_INDEX)
  - --raft-peers={{ include "varpulis.coordinators" .root }}
  - --node-name=$(POD_NAME)
  - --engine-port=9120
  - --checkpoint-store=jetstream
  {{- if $values.coordinator.lease }}
  - --ha
  {{- end }}
  {{- else }}
  - --coordinator={{ include "varpulis.coordinators" .root }}
  - --advertise-address=http://$(POD_NAME).{{ $name }}-worker:9000
  {{- end }}
  - "--bind={{ $bind }}"
  - --state-dir=/var/lib/varpulis/state
  - --metrics
  - "--metrics-bind={{ $bind }}"
  - --log-format={{ $values.logFormat }}
  - --drain-timeout={{ $values.shutdown.timeoutSeconds }}s
  {{- if ne .role "worker" }}
  - --drain-delay={{ $values.shutdown.delaySeconds }}s
  {{- end }}
  {{- with $values.allowNetwork }}
  - {{ printf "--allow-network=%s" (join "," .) | quote }}
  {{- end }}
  {{- range (get $values .role).args }}
  - {{ quote . }}
  {{- end }}
env:
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: VARPULIS_API_KEY, valueFrom: {secretKeyRef: {name: {{ quote $values.secrets.keys }}, key: api-key}}}
  {{- if eq .role "worker" }}
  - {name: VARPULIS_WORKER_ID, value: $(POD_NAME)}
  - {name: VARPULIS_SERVER, value: "http://{{ $name }}:{{ $values.service.port }}"}
  - {name: VARPULIS_HANDOVER_SECONDS, value: {{ quote $values.shutdown.handoverSeconds }}}
  {{- else }}
  - {name: VARPULIS_ADMIN_PASSWORD, valueFrom: {secretKeyRef: {name: {{ quote $values.secrets.keys }}, key: admin-password, optional: true}}}
  # For commands that `kubectl exec` runs.
  - {name: VARPULIS_SERVER, value: "http://127.0.0.1:{{ include "varpulis.port" .role }}"}
  {{- end }}
  {{- if eq .role "coordinator" }}
  - {name: POD_INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
  - {name: VARPULIS_CLUSTER_SECRET, valueFrom: {secretKeyRef: {name: {{ quote $values.secrets.keys }}, key: cluster-secret, optional: true}}}
  {{- end }}
  {{- if $values.secrets.credentials }}
  - {name: VARPULIS_CREDENTIALS, value: /run/varpulis/credentials.yaml}
  {{- end }}
  {{- with $values.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with $values.envFrom }}
envFrom: {{- toYaml . | nindent 2 }}
{{- end }}
ports:
  - {name: http, containerPort: {{ include "varpulis.port" .role }}}
  - {name: metrics, containerPort: 9090}
# Large states take their time, and a coordinator answers only once a second one runs.
startupProbe: {httpGet: {path: /health/live, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
livenessProbe: {httpGet: {path: /health/live, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
readinessProbe: {httpGet: {path: /ready, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 2}
resources: {{- toYaml (get $values .role).resources | nindent 2 }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: state, mountPath: /var/lib/varpulis}
  - {name: temporary, mountPath: /tmp}
  {{- if $values.secrets.credentials }}
  - {name: credentials, mountPath: /etc/varpulis, readOnly: true}
  - {name: private, mountPath: /run/varpulis}
  {{- end }}
{{- end }}
