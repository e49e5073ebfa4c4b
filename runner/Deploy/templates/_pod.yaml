{{/* The template of a set's pods. It gets the context that nodes.yaml makes for the set. */}}
{{- define "testbed.pod" }}
{{- $set := .set }}
{{- $scheme := include "testbed.scheme" . }}
{{- $hasProfile := include "testbed.hasProfile" . }}
{{- with .Values -}}
metadata:
  labels: {{- merge (dict "app" $set) .podLabels | toYaml | nindent 4 }}
  {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "11092" }}
  {{- if .tls.existingSecret }}{{ $_ := set $scrape "prometheus.io/scheme" $scheme }}{{ end }}
  annotations: {{- mergeOverwrite $scrape .podAnnotations | toYaml | nindent 4 }}
spec:
  enableServiceLinks: false    # a service named kafka would add KAFKA_ variables
  terminationGracePeriodSeconds: 120
  securityContext: {{- toYaml .podSecurityContext | nindent 4 }}
  {{- range $name, $value := pick . "nodeSelector" "tolerations" "topologySpreadConstraints"
      "priorityClassName" "serviceAccountName" }}
  {{- if $value }}{{ dict $name $value | toYaml | nindent 2 }}{{ end }}
  {{- end }}
  affinity:
    {{- with .affinity }}{{ toYaml . | nindent 4 }}{{ end }}
    {{- if include "testbed.needsOwnMachines" $ }}
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {app: {{ $set }}}
    {{- else if not (hasKey (.affinity | default dict) "podAntiAffinity") }}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {app: {{ $set }}}
    {{- end }}
  {{- if and .rack.enabled (not .rack.names) (not .topologySpreadConstraints) }}
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: DoNotSchedule
      labelSelector:
        matchLabels: {app: {{ $set }}}
  {{- end }}
  {{- include "testbed.pullSecrets" $ }}
  containers:
    - name: testbed
      image: {{ include "testbed.image" $ }}
      {{- with .image.pullPolicy }}
      imagePullPolicy: {{ . }}
      {{- end }}
      env: {{- include "testbed.variables" $ | nindent 8 }}
      ports:
        - {name: kafka, containerPort: 9092}
        - {name: controller, containerPort: 9093}
        - {name: http, containerPort: 11092}
        {{- if and $.hasBrokers .externalAccess.type }}
        - {name: external, containerPort: 9094}
        {{- end }}
      {{- with int .rollout.stopWaitSeconds }}
      lifecycle:
        preStop:
          exec:
            command:
              - sh
              - -c
              - >-
                testbed maintain may-stop "$KAFKA_NODE_ID" --reserve --wait {{ . }}
                {{- if not $hasProfile }} --bootstrap-server {{ include "testbed.name" $ }}:9092{{ end }}
      {{- end }}
      readinessProbe:
        httpGet: {path: /health/ready, port: http, scheme: {{ upper $scheme }}}
        periodSeconds: 5
        timeoutSeconds: 5
      livenessProbe:
        httpGet: {path: /health/live, port: http, scheme: {{ upper $scheme }}}
        timeoutSeconds: 15
        failureThreshold: 6
      resources: {{- toYaml $.role.resources | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop: [ALL]
      volumeMounts:
        - {name: data, mountPath: /var/lib/kafka/data}
        {{- include "testbed.loginMounts" $ }}
        {{- with .extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  {{- if or $hasProfile .extraVolumes }}
  volumes:
    {{- include "testbed.loginVolumes" $ }}
    {{- with .extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}
