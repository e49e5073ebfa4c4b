{{/* These templates look at the running cluster. A tool that only renders the chart sees none. */}}

{{/* Not empty if the nodes were there before the release. Its failure or removal must then not delete them. */}}
{{- define "testbed.isAdopted" }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "testbed.name" .) }}
    {{- $annotations := .metadata.annotations | default dict }}
    {{- $isOwn := eq (get $annotations "meta.helm.sh/release-name") $.Release.Name }}
    {{- if or (not $isOwn) (eq (get $annotations "helm.sh/resource-policy") "keep") }}true{{ end }}
  {{- end }}
{{- end }}

{{- define "testbed.keepAdopted" }}
  {{- if include "testbed.isAdopted" . }}
  annotations: {helm.sh/resource-policy: keep}
  {{- end }}
{{- end }}

{{/* Not empty if a network policy of somebody else restricts who reaches the brokers' pods. */}}
{{- define "testbed.isIsolated" }}
  {{- include "testbed.isRestricted" (dict "Values" .Values "Release" .Release "Chart" .Chart "type" "Ingress") }}
{{- end }}

{{/* Not empty if the release's own policy admits everyone to the brokers, as that of an earlier chart did. */}}
{{- define "testbed.admitsEveryone" }}
  {{- with lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace (include "testbed.name" .) }}
    {{- range .spec.ingress }}{{ if not .from }}true{{ end }}{{ end }}
  {{- end }}
{{- end }}

{{/* Not empty if a network policy of somebody else with this `type` selects the brokers' pods. */}}
{{- define "testbed.isRestricted" }}
  {{- $name := include "testbed.name" . }}
  {{- $labels := merge (dict "app" $name) .Values.podLabels }}
  {{- range (lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace "").items }}
    {{- $selects := and (ne .metadata.name $name) (ne .metadata.name (print $name "-egress"))
        (has $.type .spec.policyTypes) }}
    {{- range $key, $value := .spec.podSelector.matchLabels }}
      {{- $selects = and $selects (eq (get $labels $key) $value) }}
    {{- end }}
    {{- range .spec.podSelector.matchExpressions }}
      {{- $matches := and (hasKey $labels .key) (or (not .values) (has (get $labels .key) .values)) }}
      {{- $selects = and $selects (eq $matches (has .operator (list "In" "Exists"))) }}
    {{- end }}
    {{- if $selects }}true{{ end }}
  {{- end }}
{{- end }}

{{/* The names of the pods that are not ready, among the first `count` of the `running` set. */}}
{{- define "testbed.unreadyPods" }}
  {{- $names := list }}
  {{- $first := dig "spec" "ordinals" "start" 0 .running }}
  {{- if lt (dig "status" "readyReplicas" 0 .running | int) (int .running.spec.replicas) }}
    {{- range $index := until (min .count .running.spec.replicas | int) }}
      {{- $name := printf "%s-%d" $.running.metadata.name (add $first $index) }}
      {{- $pod := lookup "v1" "Pod" $.running.metadata.namespace $name }}
      {{- $isReady := false }}
      {{- range dig "status" "conditions" list $pod }}
        {{- if and (eq .type "Ready") (eq .status "True") }}{{ $isReady = true }}{{ end }}
      {{- end }}
      {{- if or (not $isReady) $pod.metadata.deletionTimestamp }}{{ $names = append $names $name }}{{ end }}
    {{- end }}
  {{- end }}
  {{- join " " $names }}
{{- end }}

{{/* Refuses changes that would harm a running set. It gets the context that nodes.yaml makes for the set. */}}
{{- define "testbed.checkRunning" }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .set }}
    {{- $context := set (omit $ "running") "running" . }}
    {{- include "testbed.checkVolumes" $context }}
    {{- if include "testbed.needsOwnMachines" $ }}{{ include "testbed.checkMachines" $context }}{{ end }}
    {{- if not (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) }}
      {{- include "testbed.checkTakeover" $context }}
    {{- end }}
    {{- if not (or (eq .spec.updateStrategy.type "OnDelete") (include "testbed.isGuarded" $context)) }}
      {{- include "testbed.checkRollout" $context }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Kubernetes would refuse the set only after Helm has changed other objects. */}}
{{- define "testbed.checkVolumes" }}
  {{- $part := ternary "broker" "controller" .hasBrokers }}
  {{- $claim := (first .running.spec.volumeClaimTemplates).spec }}
  {{- $size := $claim.resources.requests.storage }}
  {{- if ne (include "testbed.quantity" $size) (include "testbed.quantity" .role.persistence.size) }}
    {{- fail (printf "%s has volumes of %s; set %s.persistence.size=%s, or see docs/operating/kubernetes.md"
        .set $size $part $size) }}
  {{- end }}
  {{- $class := ternary ($claim.storageClassName | default "-") "" (hasKey $claim "storageClassName") }}
  {{- if ne $class (.class | default "") }}
    {{- fail (printf "the class of the volumes of %s cannot change; set %s.persistence.storageClass=%q"
        .set $part $class) }}
  {{- end }}
{{- end }}

{{/* A replaced pod could not return to the machine that has its volume. */}}
{{- define "testbed.checkMachines" }}
  {{- $pods := dict }}
  {{- range $index := until (int .running.spec.replicas) }}
    {{- $name := printf "%s-%d" $.set $index }}
    {{- with lookup "v1" "Pod" $.Release.Namespace $name | dig "spec" "nodeName" "" }}
      {{- if hasKey $pods . }}
        {{- fail (printf "%s and %s run on the machine %s, whose loss would stop both; %s" (get $pods .) $name .
            "move one, or set podAntiAffinityPreset=soft") }}
      {{- end }}
      {{- $_ := set $pods . $name }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* The chart's defaults must not undo the changes that a user has made in kubernetes.yaml. */}}
{{- define "testbed.checkTakeover" }}
  {{- $replicas := int .running.spec.replicas }}
  {{- if lt .count $replicas }}
    {{- fail (printf "%s has %d pods, and the takeover would delete some; set %s.replicaCount=%d"
        .set $replicas (ternary "broker" "controller" .hasBrokers) $replicas) }}
  {{- end }}
  {{- $image := (first .running.spec.template.spec.containers).image }}
  {{- $placeholder := "registry.example/" }}
  {{- if and (hasPrefix $placeholder (include "testbed.image" .)) (not (hasPrefix $placeholder $image)) }}
    {{- fail (printf "%s runs the image %s; set image.repository and image.tag" .set $image) }}
  {{- end }}
{{- end }}

{{/* Not empty if the admission policy is in force before and after this change. Helm creates it too late. */}}
{{- define "testbed.isGuarded" }}
  {{- $isOff := eq (dig "metadata" "annotations" "testbed/admission-policy" "" .running) "off" }}
  {{- if and (include "testbed.hasPolicy" .) (not $isOff) (include "testbed.unreadyPods" .) }}
    {{- $name := include "testbed.policyName" . }}
    {{- if lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicyBinding" "" $name }}true{{ end }}
  {{- end }}
{{- end }}

{{/* The set waits for an unready pod only after it has replaced all later pods; see admission.yaml. */}}
{{- define "testbed.checkRollout" }}
  {{- $unready := include "testbed.unreadyPods" . | splitList " " | compact }}
  {{- $changes := ne (dig "metadata" "annotations" "testbed/pod-checksum" "" .running) .checksum }}
  {{- $first := dig "spec" "ordinals" "start" 0 .running }}
  {{- $partition := dig "spec" "updateStrategy" "rollingUpdate" "partition" 0 .running | int }}
  {{- $earlier := "" }}
  {{- range $index := until (min .count .running.spec.replicas | int) }}
    {{- $name := printf "%s-%d" $.set (add $first $index) }}
    {{- if has $name $unready }}
      {{- $earlier = $name }}
    {{- else if and $earlier (ge $index $partition) }}
      {{- $pod := lookup "v1" "Pod" $.Release.Namespace $name }}
      {{- $revision := dig "metadata" "labels" "controller-revision-hash" "" $pod }}
      {{- if or $changes (ne $revision $.running.status.updateRevision) }}
        {{- fail (print $earlier " is not ready, and this change would also stop " $name ". Wait for the pod. "
            "If the change repairs it, first stop rollouts, and then repeat this command:\n  "
            (include "testbed.patchStrategy" (list $.running `{"type":"OnDelete","rollingUpdate":null}`))) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* The command that gives a running set another updateStrategy. No value does that, because server-side apply
     cannot remove the default of rollingUpdate. */}}
{{- define "testbed.patchStrategy" }}
  {{- $set := (first .).metadata -}}
  kubectl patch statefulset {{ $set.name }} --namespace {{ $set.namespace }} --patch '{"spec":{"updateStrategy":{{ last . }}}}'
{{- end }}
