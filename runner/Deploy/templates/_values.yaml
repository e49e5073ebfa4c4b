{{/* The mount among `mounts` that contains `path`, or nothing. */}}
{{- define "testbed.mountOf" }}
  {{- range .mounts }}
    {{- if hasPrefix (print (clean .mountPath) "/") (print (clean $.path) "/") }}{{ .mountPath }}{{ end }}
  {{- end }}
{{- end }}

{{/* A quantity such as 500m or 2Gi as a number. */}}
{{- define "testbed.quantity" }}
  {{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12
      "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
  {{- $unit := regexFind "[A-Za-z]*$" (toString .) }}
  {{- mulf (trimSuffix $unit (toString .)) (get $units $unit | default 1) }}
{{- end }}

{{/* global.imageRegistry replaces the host of the repository. */}}
{{- define "testbed.image" }}
  {{- $repository := .Values.image.repository }}
  {{- with (.Values.global).imageRegistry }}
    {{- $repository = print . "/" (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $repository "") }}
  {{- end }}
  {{- $tag := .Values.image.tag }}
  {{- if or (kindIs "float64" $tag) (kindIs "int64" $tag) }}{{ $tag = int64 $tag | toString }}{{ end }}
  {{- $repository }}:{{ $tag | default .Chart.AppVersion }}
{{- end }}

{{- define "testbed.authorityEntry" -}}
{{ (.Values.tls.ca).entry | default "ca.crt" }}
{{- end }}

{{- define "testbed.authorityFile" }}
  {{- $hasOwnVolume := or (.Values.tls.ca).existingSecret (.Values.tls.ca).existingConfigMap -}}
  /etc/testbed/{{ ternary "tls" "authority" (not $hasOwnVolume) }}/{{ include "testbed.authorityEntry" . }}
{{- end }}

{{/* With --reuse-values, Helm gives a chart none of its new defaults. So only `false` turns this off. */}}
{{- define "testbed.wantsPolicy" -}}
{{ if ne (toString (.Values.rollout).admissionPolicy) "false" }}true{{ end }}
{{- end }}

{{/* Not empty if the release has the objects of admission.yaml. */}}
{{- define "testbed.hasPolicy" }}
  {{- if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy" }}
    {{- include "testbed.wantsPolicy" . }}
  {{- end }}
{{- end }}

{{/* Not empty if no two pods of a set may share a machine. */}}
{{- define "testbed.needsOwnMachines" }}
  {{- $hasOwnRule := hasKey (.Values.affinity | default dict) "podAntiAffinity" }}
  {{- if not (or $hasOwnRule (eq (toString .Values.podAntiAffinityPreset) "soft")) }}true{{ end }}
{{- end }}
