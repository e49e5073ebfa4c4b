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
  {{- $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}
