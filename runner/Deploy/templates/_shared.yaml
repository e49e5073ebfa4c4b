{{/* The parts that the pods of nodes and of backups share. They are indented for the template of a pod. */}}

{{- define "testbed.pullSecrets" }}
{{- with .Values }}
  {{- with concat .image.pullSecrets ((.global).imagePullSecrets | default list) }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ if kindIs "map" . }}{{ quote .name }}{{ else }}{{ quote . }}{{ end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "testbed.loginMounts" }}
{{- with .Values }}
        {{- if .tls.existingSecret }}
        - {name: tls, mountPath: /etc/testbed/tls, readOnly: true}
        {{- end }}
        {{- if or (.tls.ca).existingSecret (.tls.ca).existingConfigMap }}
        - {name: authority, mountPath: /etc/testbed/authority, readOnly: true}
        {{- end }}
        {{- if include "testbed.hasProfile" $ }}
        - {name: profile, mountPath: /etc/testbed/client/testbed, readOnly: true}
        {{- end }}
{{- end }}
{{- end }}

{{- define "testbed.loginVolumes" }}
{{- with .Values }}
    {{- with .tls.existingSecret }}
    - name: tls
      secret: {secretName: {{ quote . }}}
    {{- end }}
    {{- with (.tls.ca).existingSecret }}
    - name: authority
      secret: {secretName: {{ quote . }}}
    {{- end }}
    {{- with (.tls.ca).existingConfigMap }}
    - name: authority
      configMap: {name: {{ quote . }}}
    {{- end }}
    {{- if include "testbed.hasProfile" $ }}
    - name: profile
      configMap: {name: {{ include "testbed.name" $ }}-profile}
    {{- end }}
{{- end }}
{{- end }}
