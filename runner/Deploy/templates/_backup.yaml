{{/* The pod of a backup. It logs in as the nodes do, and its label keeps it out of their services. */}}
{{- define "testbed.backupPod" }}
{{- $name := include "testbed.name" . }}
{{- $hasProfile := include "testbed.hasProfile" . }}
{{- with .Values -}}
metadata:
  labels: {{- merge (dict "app" (print $name "-backup")) .podLabels | toYaml | nindent 4 }}
  annotations: {{ toJson .podAnnotations }}
spec:
  restartPolicy: Never
  enableServiceLinks: false
  securityContext: {{- toYaml .podSecurityContext | nindent 4 }}
  {{- range $key, $value := pick . "nodeSelector" "tolerations" "priorityClassName" "serviceAccountName" }}
  {{- if $value }}{{ dict $key $value | toYaml | nindent 2 }}{{ end }}
  {{- end }}
  {{- with (.affinity).nodeAffinity }}
  affinity: {{ dict "nodeAffinity" . | toJson }}
  {{- end }}
  {{- include "testbed.pullSecrets" $ }}
  containers:
    - name: backup
      image: {{ include "testbed.image" $ }}
      {{- with .image.pullPolicy }}
      imagePullPolicy: {{ . }}
      {{- end }}
      args:
        - backup
        - create
        {{- if .backup.url }}
        - {{ print "--to=" .backup.url | quote }}
        - --store-config=/etc/testbed/backup/store.properties
        {{- else }}
        - --to=/var/lib/testbed/backups/{{ $name }}
        {{- end }}
        {{- with .backup.keep }}
        - --keep={{ . }}
        {{- end }}
        {{- with .backup.keepDays }}
        - --keep-days={{ . }}
        {{- end }}
        {{- range .backup.excludeTopics }}
        - --exclude-topic={{ . }}
        {{- end }}
        {{- if not $hasProfile }}
        - --bootstrap-server={{ $name }}:9092
        {{- end }}
      env:
        - name: NAMESPACE
          valueFrom:
            fieldRef: {fieldPath: metadata.namespace}
        {{- if $hasProfile }}
        - {name: XDG_CONFIG_HOME, value: /etc/testbed/client}
        - {name: TESTBED_PROFILE, value: pod}
        {{- end }}
        {{- with .sasl.existingSecret }}
        - name: PASSWORD_0
          valueFrom:
            secretKeyRef: {name: {{ quote . }}, key: node}
        {{- end }}
        {{- with $secret := .backup.existingSecret }}
        {{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
        - name: {{ . }}
          valueFrom:
            secretKeyRef: {name: {{ quote $secret }}, key: {{ . }}}
        {{- end }}
        {{- end }}
        {{- with .extraEnvVars }}{{ toYaml . | nindent 8 }}{{ end }}
      resources: {{ .backup.resources | default (dict "requests" (dict "memory" "256Mi")) | toJson }}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop: [ALL]
      volumeMounts:
        {{- if .backup.url }}
        - {name: backup, mountPath: /etc/testbed/backup, readOnly: true}
        {{- else }}
        - {name: backup, mountPath: /var/lib/testbed/backups}
        {{- end }}
        {{- include "testbed.loginMounts" $ }}
        {{- with .extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    - name: backup
      {{- if .backup.url }}
      configMap: {name: {{ $name }}-backup}
      {{- else }}
      persistentVolumeClaim: {claimName: {{ quote .backup.existingClaim }}}
      {{- end }}
    {{- include "testbed.loginVolumes" $ }}
    {{- with .extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
{{- end }}
