{{- /* Refuses values that contradict each other, or that would have no effect. Helm renders the files in
       descending order of their names, and this one must be first, because the others rely on it. */}}
{{- $name := include "testbed.name" . }}
{{- with .Values }}
{{- $count := int .broker.replicaCount }}
{{- $outside := .externalAccess }}
{{- $hasLogin := or .sasl.existingSecret .tls.requireClientCertificate }}
{{- range $part, $switch := dict "tls" "existingSecret" "sasl" "existingSecret" "rack" "enabled"
    "externalAccess" "type" "tieredStorage" "url" "controller" "controllerOnly" "backup" "schedule" }}
  {{- range $key, $value := omit (get $.Values $part | default dict) "replicaCount" }}
    {{- if and $value (not (index $.Values $part $switch)) }}
      {{- fail (printf "%s.%s has no effect without %s.%s" $part $key $part $switch) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,40}$" $name) }}
  {{- fail "set fullnameOverride to at most 41 small letters, digits and dashes" }}
{{- end }}
{{- if and (not .controller.controllerOnly) (lt $count (int .controller.replicaCount)) }}
  {{- fail (print "the first brokers are the controllers; raise broker.replicaCount to "
      "controller.replicaCount. Only a new cluster can have fewer controllers") }}
{{- end }}
{{- /* YAML reads the tags 1.10 and 2.0 as the numbers 1.1 and 2. */}}
{{- $tag := .image.tag }}
{{- if and (kindIs "float64" $tag) (or (ne $tag (floor $tag)) (lt $tag 100.0) (ge $tag 9007199254740992.0)) }}
  {{- fail (printf "Helm has read image.tag as the number %v; put the tag in quotes" $tag) }}
{{- end }}
{{- if and (.tls.ca).existingSecret (.tls.ca).existingConfigMap }}
  {{- fail "set either tls.ca.existingSecret or tls.ca.existingConfigMap" }}
{{- end }}
{{- range list "clients" "controllerClients" }}
  {{- $policy := $.Values.networkPolicy | default dict }}
  {{- if and (get $policy .) (eq (toString $policy.create) "false") }}
    {{- fail (printf "networkPolicy.%s has no effect without networkPolicy.create" .) }}
  {{- end }}
{{- end }}
{{- if and (.networkPolicy).controllerClients (not (.networkPolicy).clients) }}
  {{- fail "a policy for networkPolicy.controllerClients would lock out all others; set networkPolicy.clients" }}
{{- end }}
{{- if and .podAntiAffinityPreset (hasKey (.affinity | default dict) "podAntiAffinity") }}
  {{- fail "podAntiAffinityPreset has no effect with affinity.podAntiAffinity" }}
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
{{- range $outside.hosts }}
  {{- if not (regexMatch `^([\w.-]+|\[[\w:.%]+\])$` .) }}
    {{- fail (printf "externalAccess.hosts has %s; give a name, an address or [IPv6], and no port" .) }}
  {{- end }}
{{- end }}
{{- range list "port" "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- if and (get $outside .) (ne $outside.type "LoadBalancer") }}
    {{- fail (printf "externalAccess.%s needs the type LoadBalancer" .) }}
  {{- end }}
{{- end }}
{{- if and (or .metrics.user (and .metrics.podMonitor .sasl.existingSecret))
    (not (has .metrics.user .sasl.users)) }}
  {{- fail "set metrics.user to one of sasl.users" }}
{{- end }}
{{- range .extraEnvVars }}
  {{- if hasPrefix "KAFKA_CFG_" .name }}
    {{- fail (printf "%s of extraEnvVars would have no effect; use config" .name) }}
  {{- end }}
{{- end }}
{{- range $setting, $value := .config }}
  {{- if and (kindIs "float64" $value) (ge $value 9007199254740992.0) }}
    {{- fail (printf "Helm would round %s in config; put the number in quotes" $setting) }}
  {{- end }}
{{- end }}
{{- if and .sasl.existingSecret (get .config "authorizer.class.name") }}
  {{- fail "sasl.superUsers turns ACLs on and admits the nodes; remove authorizer.class.name from config" }}
{{- end }}
{{- with and .sasl.existingSecret (get .config "sasl.enabled.mechanisms") }}
  {{- if not (contains "PLAIN" (upper .)) }}
    {{- fail "the nodes log in with PLAIN; add it to sasl.enabled.mechanisms" }}
  {{- end }}
{{- end }}
{{- with get .config "metadata.log.dir" }}
  {{- $mounts := append $.Values.extraVolumeMounts (dict "mountPath" "/var/lib/kafka/data") }}
  {{- if not (include "testbed.mountOf" (dict "path" . "mounts" $mounts)) }}
    {{- fail "a restart would lose metadata.log.dir; put it below /var/lib/kafka/data" }}
  {{- end }}
{{- end }}
{{- if hasPrefix "file://" .tieredStorage.url }}
  {{- $path := trimPrefix "file://" .tieredStorage.url }}
  {{- if not (include "testbed.mountOf" (dict "path" $path "mounts" .extraVolumeMounts)) }}
    {{- fail "the folder of tieredStorage.url needs a shared volume in extraVolumeMounts" }}
  {{- end }}
{{- end }}
{{- range $role := list "broker" "controller" }}
  {{- $own := index $.Values $role "resources" | default dict | deepCopy }}
  {{- $all := mergeOverwrite ($.Values.broker.resources | default dict | deepCopy) $own }}
  {{- range $kind, $limit := $all.limits }}
    {{- $request := dig "requests" $kind 0 $all }}
    {{- $amount := include "testbed.quantity" $request | float64 }}
    {{- if and $limit (gt $amount (include "testbed.quantity" $limit | float64)) }}
      {{- fail (printf "%s.resources requests %v of %s, but has the limit %v; set both"
          $role $request $kind $limit) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- with and (.backup).schedule .backup }}
  {{- if eq (not .url) (not .existingClaim) }}
    {{- fail "backup.schedule needs either backup.url or backup.existingClaim" }}
  {{- end }}
  {{- range $key, $value := pick . "endpoint" "region" "existingSecret" }}
    {{- if and $value (not $.Values.backup.url) }}
      {{- fail (printf "backup.%s has no effect without backup.url" $key) }}
    {{- end }}
  {{- end }}
  {{- if and .url (eq (trimSuffix "/" .url) (trimSuffix "/" $.Values.tieredStorage.url)) }}
    {{- fail "give backup.url another bucket or prefix than tieredStorage.url" }}
  {{- end }}
{{- end }}
{{- if hasKey .podLabels "app" }}
  {{- fail "the selectors use the label app; remove it from podLabels" }}
{{- end }}
{{- end }}

{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range dig "spec" "template" "spec" "containers" list $running }}
  {{- range .env }}
    {{- if and (eq .name "KAFKA_CONTROLLER_QUORUM_VOTERS") (ne .value (include "testbed.voters" $)) }}
      {{- fail (printf "the controllers of a running cluster cannot change; keep controller.replicaCount=%d %s"
          (splitList "," .value | len) "and controller.controllerOnly, and change only broker.replicaCount") }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* cert-manager may not have written the secret yet. */}}
{{- $tls := .Values.tls }}
{{- if and $tls.existingSecret (not ($tls.ca).existingSecret) (not ($tls.ca).existingConfigMap) }}
  {{- $entries := lookup "v1" "Secret" .Release.Namespace $tls.existingSecret | dig "data" dict }}
  {{- $entry := include "testbed.authorityEntry" . }}
  {{- if and (get $entries "tls.crt") (not (get $entries $entry)) }}
    {{- fail (printf "the secret %s has no entry %s with the certificate's authority; %s" $tls.existingSecret
        $entry "set tls.ca.entry, tls.ca.existingSecret or tls.ca.existingConfigMap") }}
  {{- end }}
{{- end }}
