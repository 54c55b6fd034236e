{{- if eq .Values.mode "cluster" -}}
{{- $name := include "varpulis.name" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-quorum-check
  labels: {{- include "varpulis.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Helm leaves a failed hook behind, even at uninstall.
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      # The NetworkPolicy admits pods with these labels.
      labels: {{- include "varpulis.selector" . | nindent 8 }}
        app.kubernetes.io/component: quorum-check
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      {{- include "varpulis.podSettings" (dict "root" . "role" "coordinator") | nindent 6 }}
      containers:
        - name: quorum-check
          image: {{ include "varpulis.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - sh
            - -c
            - |
              {{- .Files.Get "files/quorum-check.sh" | trim | nindent 14 }}
          args: [quorum-check, {{ $name }}-coordinator]
          resources:
            requests: {cpu: 50m, memory: 32Mi}
            limits: {cpu: 200m, memory: 32Mi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
{{- end }}
