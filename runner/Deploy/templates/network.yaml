{{- /*
Kubernetes adds up the policies of a pod, so a rule that admits everyone would undo those of the namespace.
The policy therefore admits only the nodes and the named clients. Without clients it would lock them out, so
it then exists only if another policy isolates the pods already.
*/}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if and (ne (toString $policy.create) "false") (or $policy.clients (include "testbed.isIsolated" .)) }}
{{- $own := dict "key" "app" "operator" "In" "values" (include "testbed.sets" . | splitList " ") }}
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
    {{- with $policy.controllerClients }}
    - ports: [{protocol: TCP, port: 9093}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with $policy.clients }}
    - ports:
        # All ports but 9093. The nodes' ports stand alone, because some network plugins ignore endPort.
        - {protocol: TCP, port: 9092}
        - {protocol: TCP, port: 9094}
        - {protocol: TCP, port: 11092}
        - {protocol: TCP, port: 1, endPort: 9091}
        - {protocol: TCP, port: 9095, endPort: 65535}
        - {protocol: UDP}
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
