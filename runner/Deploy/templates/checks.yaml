{{- /* Refuses values that contradict each other, or that would have no effect. */}}
{{- $name := include "testbed.name" . }}
{{- with .Values }}
{{- $count := int .broker.replicaCount }}
{{- $outside := .externalAccess }}
{{- $hasLogin := or .sasl.existingSecret .tls.requireClientCertificate }}
{{- range $part, $switch := dict "tls" "existingSecret" "sasl" "existingSecret" "rack" "enabled"
    "externalAccess" "type" "tieredStorage" "url" "controller" "controllerOnly" }}
  {{- range $key, $value := omit (get $.Values $part) "replicaCount" }}
    {{- if and $value (not (index $.Values $part $switch)) }}
      {{- fail (printf "%s.%s has no effect without %s.%s" $part $key $part $switch) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,40}$" $name) }}
  {{- fail "set fullnameOverride to at most 41 small letters, digits and dashes" }}
{{- end }}
{{- if and (not .controller.controllerOnly) (lt $count (int .controller.replicaCount)) }}
  {{- fail "the first brokers are the controllers; raise broker.replicaCount to controller.replicaCount" }}
{{- end }}
{{- if and .rack.names (ne (len .rack.names) $count) }}
  {{- fail "rack.names needs one name for each broker" }}
{{- end }}
{{- if and .rack.enabled (not .rack.names) (semverCompare "<1.35.0-0" $.Capabilities.KubeVersion.Version) }}
  {{- fail "pods know their zone only from Kubernetes 1.35 on; set rack.names" }}
{{- end }}
{{- if and $outside.type (not $hasLogin) (not $outside.allowAnonymous) }}
  {{- fail "externalAccess would admit everyone; set sasl.existingSecret or externalAccess.allowAnonymous" }}
{{- end }}
{{- if and (eq $outside.type "LoadBalancer") (ne (len (uniq $outside.hosts)) $count) }}
  {{- fail "externalAccess.hosts needs a different host for each broker" }}
{{- end }}
{{- if and $outside.hosts (ne (len $outside.hosts) $count) }}
  {{- fail "externalAccess.hosts needs one host for each broker" }}
{{- end }}
{{- if ne (len $outside.nodePorts) (ternary $count 0 (eq $outside.type "NodePort")) }}
  {{- fail "externalAccess.nodePorts needs one port for each broker with NodePort, and otherwise none" }}
{{- end }}
{{- if and $outside.loadBalancerSourceRanges (ne $outside.type "LoadBalancer") }}
  {{- fail "externalAccess.loadBalancerSourceRanges needs the type LoadBalancer" }}
{{- end }}
{{- if and (or .metrics.user (and .metrics.podMonitor .sasl.existingSecret))
    (not (has .metrics.user .sasl.users)) }}
  {{- fail "set metrics.user to one of sasl.users" }}
{{- end }}
{{- if hasKey .podLabels "app" }}
  {{- fail "the selectors use the label app; remove it from podLabels" }}
{{- end }}
{{- end }}

{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range dig "spec" "template" "spec" "containers" list $running }}
  {{- range .env }}
    {{- if and (eq .name "KAFKA_CONTROLLER_QUORUM_VOTERS") (ne .value (include "testbed.voters" $)) }}
      {{- fail "the controllers of a running cluster cannot change; to grow, raise broker.replicaCount" }}
    {{- end }}
  {{- end }}
{{- end }}
