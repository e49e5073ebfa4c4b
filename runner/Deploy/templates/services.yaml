{{- $name := include "testbed.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "testbed.keepAdopted" . }}
spec:
  selector: {app: {{ $name }}}
  ports:
    - {name: kafka, port: 9092}
    - {name: http, port: 11092}
{{- $outside := .Values.externalAccess }}
{{- if $outside.type }}
{{- range $index := until (int .Values.broker.replicaCount) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $index }}-external
  {{- with $outside.annotations }}
  {{- $host := and $outside.hosts (index $outside.hosts $index) | default "" }}
  annotations: {{- toYaml . | replace "{host}" $host | nindent 4 }}
  {{- end }}
spec:
  type: {{ $outside.type }}
  publishNotReadyAddresses: true    # a broker can lead a partition before it is ready
  selector: {statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $index }}}
  externalTrafficPolicy: {{ $outside.externalTrafficPolicy | default "Local" }}
  {{- range $key, $value := pick $outside "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- if $value }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  ports:
    - name: external
      port: {{ $outside.port | default 9094 }}
      targetPort: 9094
      {{- with $outside.nodePorts }}
      nodePort: {{ index . $index }}
      {{- end }}
{{- end }}
{{- end }}
