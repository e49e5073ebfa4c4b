{{- if (.Values.backup).schedule }}
{{- $name := include "testbed.name" . }}
{{- $backup := .Values.backup }}
{{- if $backup.url }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-backup
data:
  store.properties: |
    # The store of the backups.
    {{- range $key, $value := pick $backup "endpoint" "region" }}
    {{- if $value }}
    remote.log.storage.s3.{{ $key }}={{ $value }}
    {{- end }}
    {{- end }}
---
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
spec:
  schedule: {{ quote $backup.schedule }}
  {{- with $backup.timeZone }}
  timeZone: {{ quote . }}
  {{- end }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template: {{- include "testbed.backupPod" . | nindent 8 }}
{{- end }}
