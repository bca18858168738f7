{{- with .Values.podDisruptionBudget }}
{{- if and .enabled (or $.Values.replica.enabled (gt (include "aikv.shardSize" $ | int) 1)) }}
{{- $budget := . }}
{{- range $shard := until (include "aikv.shardCount" $ | int) }}
{{- with $budget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "aikv.shardName" (list $ $shard) }}
  labels:
    {{- include "aikv.labels" $ | nindent 4 }}
spec:
  {{- if .minAvailable }}
  minAvailable: {{ .minAvailable }}
  {{- else }}
  maxUnavailable: {{ .maxUnavailable }}
  {{- end }}
  {{- with .unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "aikv.shardLabels" (list $ $shard) | nindent 6 }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "aikv.fullname" $ }}
  labels:
    {{- include "aikv.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  podSelector:
    matchLabels:
      {{- include "aikv.selectorLabels" $ | nindent 6 }}
  policyTypes:
    {{- if .ingress }}
    - Ingress
    {{- end }}
    {{- if .egress }}
    - Egress
    {{- end }}
  {{- with .ingress }}
  ingress:
    {{- toYaml . | nindent 4 }}
    {{- if include "aikv.isCluster" $ }}
    - from:
        {{- include "aikv.peers" (list $ "" "-setup") | trim | nindent 8 }}
    {{- end }}
  {{- end }}
  {{- with .egress }}
  egress:
    {{- toYaml . | nindent 4 }}
    {{- if include "aikv.isCluster" $ }}
    - to:
        {{- include "aikv.peers" (list $ "" "-etcd") | trim | nindent 8 }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if .Values.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "aikv.serviceAccountName" . }}
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: {{ .Values.serviceAccount.automount }}
{{- end }}
