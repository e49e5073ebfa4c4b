{{- /*
Kubernetes adds up the policies of a pod, so a rule that admits everyone would undo those of the namespace.
The policy therefore admits only the nodes and the named clients. Without clients it would lock them out, so
it then exists only if another policy isolates the pods already. A release whose policy admits everyone
keeps that rule while the namespace is open, because port 9093 would otherwise open too.
*/}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- $creates := ne (toString $policy.create) "false" }}
{{- $own := dict "key" "app" "operator" "In" "values" (include "testbed.sets" . | splitList " ") }}
{{- $backup := print (include "testbed.name" .) "-backup" }}
{{- $isIsolated := and $creates (include "testbed.isIsolated" .) }}
{{- $staysOpen := and $creates (not $isIsolated) (include "testbed.admitsEveryone" .) }}
{{- if and $creates (or $policy.clients $isIsolated $staysOpen) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "testbed.name" . }}
spec:
  podSelector:
    matchExpressions: [{{ toJson $own }}]
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchExpressions: [{{ toJson $own }}]
    {{- if (.Values.backup).schedule }}
    - ports: [{protocol: TCP, port: 9092}]
      from:
        - podSelector:
            matchLabels: {app: {{ $backup }}}
    {{- end }}
    {{- with $policy.controllerClients }}
    - ports: [{protocol: TCP, port: 9093}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- if or $policy.clients $staysOpen }}
    - ports:
        # All ports but 9093. The nodes' ports stand alone, because some network plugins ignore endPort.
        - {protocol: TCP, port: 9092}
        - {protocol: TCP, port: 9094}
        - {protocol: TCP, port: 11092}
        - {protocol: TCP, port: 1, endPort: 9091}
        - {protocol: TCP, port: 9095, endPort: 65535}
        - {protocol: UDP}
      {{- with $policy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
{{- end }}
{{- $egress := dict "Values" .Values "Release" .Release "Chart" .Chart "type" "Egress" }}
{{- if and $creates (include "testbed.isRestricted" $egress) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "testbed.name" . }}-egress
spec:
  podSelector:
    {{- $senders := append $own.values (and (.Values.backup).schedule $backup) | compact }}
    matchExpressions: [{{ merge (dict "values" $senders) $own | toJson }}]
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector:
            matchExpressions: [{{ toJson $own }}]
    - ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}]
      to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: kube-system}
{{- end }}
