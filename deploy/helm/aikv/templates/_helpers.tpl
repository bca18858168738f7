{{- define "aikv.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* Name of everything in this release; short enough for "-headless" behind it. */}}
{{- define "aikv.fullname" -}}
{{- $name := include "aikv.name" . }}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) }}
{{- /* A StatefulSet's name has 52 characters at most, and those of a cluster have suffixes. */}}
{{- default $full .Values.fullnameOverride | trunc (ternary 52 46 (empty (include "aikv.isCluster" .))) | trimSuffix "-" }}
{{- end }}

{{/* The domain in which each pod has its name. */}}
{{- define "aikv.domain" -}}
{{ include "aikv.fullname" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "aikv.selectorLabels" -}}
app.kubernetes.io/name: {{ include "aikv.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "aikv.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{ include "aikv.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* What stands before the repository of an image. */}}
{{- define "aikv.registry" -}}
{{- with .Values.global.imageRegistry | default .Values.image.registry }}{{ . }}/{{ end }}
{{- end }}

{{- define "aikv.image" -}}
{{ include "aikv.registry" . }}{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* What the specifications of all pods have in common. */}}
{{- define "aikv.podSettings" -}}
serviceAccountName: {{ include "aikv.serviceAccountName" . }}
automountServiceAccountToken: {{ .Values.serviceAccount.automount }}
enableServiceLinks: false
{{- with concat .Values.global.imagePullSecrets .Values.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- with .Values.runtimeClassName }}
runtimeClassName: {{ . }}
{{- end }}
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* dataStorage, overridden by what replica.persistence says, and its retention policy. */}}
{{- define "aikv.storage" -}}
{{- $storage := deepCopy .Values.dataStorage }}
{{- $retention := dict "whenDeleted" (ternary "Retain" "Delete" $storage.keepPvc) "whenScaled" "Retain" }}
{{- if .Values.replica.enabled }}
{{- $own := .Values.replica.persistence | default dict }}
{{- $storage = mergeOverwrite $storage (dict
  "enabled" (or $storage.enabled (not (empty $own.size)))
  "requestedSize" ($own.size | default $storage.requestedSize)
  "className" ($own.storageClass | default $storage.className)
  "accessModes" ($own.accessModes | default $storage.accessModes)) }}
{{- $retention = mergeOverwrite $retention (.Values.replica.persistentVolumeClaimRetentionPolicy | default dict) }}
{{- end }}
{{- set $storage "retention" $retention | toYaml }}
{{- end }}

{{- define "aikv.serviceAccountName" -}}
{{- .Values.serviceAccount.name | default (ternary (include "aikv.fullname" .) "default" .Values.serviceAccount.create) }}
{{- end }}

{{/* Secret with the users' passwords. */}}
{{- define "aikv.passwordSecret" -}}
{{- tpl .Values.auth.usersExistingSecret . | default (include "aikv.fullname" .) }}
{{- end }}

{{/* All users, the default one among them. */}}
{{- define "aikv.users" -}}
{{- $default := dict "permissions" "~* &* +@all" "password" .Values.auth.password }}
{{- merge (deepCopy .Values.auth.aclUsers) (dict "default" $default) | toYaml }}
{{- end }}

{{/* Key of a user's password in the secret: (list name user). */}}
{{- define "aikv.passwordKey" -}}
{{- (index . 1).passwordKey | default (index . 0) }}
{{- end }}

{{- define "aikv.defaultPasswordKey" -}}
{{- include "aikv.passwordKey" (list "default" (include "aikv.users" . | fromYaml).default) }}
{{- end }}

{{/* The default user's password, where redis-cli and aikv-cluster look for it. */}}
{{- define "aikv.passwordVariable" -}}
- name: REDISCLI_AUTH
  valueFrom:
    secretKeyRef:
      name: {{ include "aikv.passwordSecret" . }}
      key: {{ include "aikv.defaultPasswordKey" . }}
{{- end }}

{{/* redis-cli as it reaches the server of its own pod. */}}
{{- define "aikv.cli" -}}
redis-cli -p 6379
{{- if .Values.tls.enabled }} --tls --cacert /tls/{{ .Values.tls.caPublicKey }} --cert /tls/{{ .Values.tls.serverPublicKey }} --key /tls/{{ .Values.tls.serverKey }}{{ end }}
{{- end }}

{{/*
Shell command that tells whether a server outside a cluster is ready. PING fails while
data are loaded and after a disk error. A replica must have synced once in its pod; after
that it keeps serving reads while its master is away.
*/}}
{{- define "aikv.readinessTest" -}}
{{- $cli := include "aikv.cli" . }}
{{- $cli }} ping | grep -q PONG
{{- if .Values.replica.enabled }} && { [ -e /run/aikv/synced ] || { info=$({{ $cli }} info replication) && ! echo "$info" | grep -q master_link_status:down && touch /run/aikv/synced; }; }{{ end }}
{{- end }}

{{/* A probe: (dict "probe" values "test" handler). */}}
{{- define "aikv.probe" -}}
{{- if .probe.customProbe }}
{{- toYaml .probe.customProbe }}
{{- else -}}
{{ toYaml .test }}
{{ toYaml (omit .probe "enabled" "customProbe") }}
{{- end }}
{{- end }}

{{/* What services have in common: (dict "service" values "target" name of the port). */}}
{{- define "aikv.serviceSpec" -}}
type: {{ .service.type }}
{{- with .service.clusterIP }}
clusterIP: {{ . }}
{{- end }}
{{- with .service.loadBalancerClass }}
loadBalancerClass: {{ . }}
{{- end }}
{{- with .service.loadBalancerSourceRanges }}
loadBalancerSourceRanges: {{ toJson . }}
{{- end }}
ports:
  - name: {{ .target }}
    port: {{ .port }}
    targetPort: {{ .target }}
    protocol: TCP
    {{- if and (eq .service.type "NodePort") .service.nodePort }}
    nodePort: {{ .service.nodePort }}
    {{- end }}
    {{- with .service.appProtocol }}
    appProtocol: {{ . }}
    {{- end }}
{{- end }}
