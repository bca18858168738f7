{{- define "aikv.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* A value as text. Helm reads a number from a file as a float, and would print 1.2345678e+07. */}}
{{- define "aikv.text" -}}
{{- if and (kindIs "float64" .) (eq (floor .) .) }}{{ printf "%.0f" . }}{{ else if not (kindIs "invalid" .) }}{{ . }}{{ end }}
{{- end }}

{{/* The bytes of a quantity such as 8Gi. */}}
{{- define "aikv.bytes" -}}
{{- $text := include "aikv.text" . }}
{{- $unit := regexFind "[kKMGTPE]i?$" $text }}
{{- $bytes := trimSuffix $unit $text | float64 }}
{{- range until (get (dict "K" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trunc 1 $unit | upper) | int) }}
{{- $bytes = mulf $bytes (ternary 1024 1000 (hasSuffix "i" $unit)) }}
{{- end }}
{{- printf "%.0f" $bytes }}
{{- end }}

{{/* The size of a StatefulSet's volumes, which Kubernetes refuses to change: (list $ name size). */}}
{{- define "aikv.volumeSize" -}}
{{- $name := index . 1 }}
{{- $size := include "aikv.text" (last .) }}
{{- range ((lookup "apps/v1" "StatefulSet" (first .).Release.Namespace $name).spec).volumeClaimTemplates }}
{{- $installed := .spec.resources.requests.storage }}
{{- if ne (include "aikv.bytes" $installed) (include "aikv.bytes" $size) }}
{{- fail (printf "Kubernetes cannot change the volumes of the StatefulSet %s from %s to %s. To grow them, raise spec.resources.requests.storage of each of its claims, run 'kubectl delete statefulset %s --cascade=orphan', which keeps the pods, and upgrade again" $name $installed $size $name) }}
{{- end }}
{{- end }}
{{- $size }}
{{- end }}

{{/* Name of everything outside a cluster. A StatefulSet's has 52 characters at most. */}}
{{- define "aikv.standaloneName" -}}
{{- $name := include "aikv.name" . }}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) }}
{{- default $full .Values.fullnameOverride | trunc 52 | trimSuffix "-" }}
{{- end }}

{{/* Name of everything in this release; in a cluster, short enough for its suffixes. */}}
{{- define "aikv.fullname" -}}
{{- $name := include "aikv.standaloneName" . }}
{{- if include "aikv.isCluster" . }}{{ $name | trunc 46 | trimSuffix "-" }}{{ else }}{{ $name }}{{ end }}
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
{{ include "aikv.registry" . }}{{ .Values.image.repository }}:{{ include "aikv.text" (.Values.image.tag | default .Chart.AppVersion) }}
{{- end }}

{{/* What the specifications of all pods have in common. */}}
{{- define "aikv.podSettings" -}}
serviceAccountName: {{ include "aikv.serviceAccountName" . }}
automountServiceAccountToken: {{ .Values.serviceAccount.automount }}
enableServiceLinks: false
{{- with concat .Values.global.imagePullSecrets .Values.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ .name }}{{ else }}{{ . }}{{ end }}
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
{{- $retention := dict "whenDeleted" (ternary "Retain" "Delete" (not (empty $storage.keepPvc))) "whenScaled" "Retain" }}
{{- if .Values.replica.enabled }}
{{- $own := .Values.replica.persistence }}
{{- $own = ternary $own dict (kindIs "map" $own) }}
{{- if or $own.size $own.storageClass $own.accessModes }}
{{- $volume := dict "enabled" false }}
{{- if or $storage.enabled $own.size }}
{{- $volume = dict "enabled" true
  "requestedSize" ($own.size | default $storage.requestedSize)
  "className" ($own.storageClass | default $storage.className)
  "accessModes" ($own.accessModes | default $storage.accessModes) }}
{{- end }}
{{- range $key, $value := $volume }}{{ $_ := set $storage $key $value }}{{ end }}
{{- end }}
{{- $policy := .Values.replica.persistentVolumeClaimRetentionPolicy }}
{{- if kindIs "map" $policy }}
{{- $retention = mergeOverwrite $retention (pick $policy "whenDeleted" "whenScaled") }}
{{- end }}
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
{{- $users := merge (deepCopy .Values.auth.aclUsers) (dict "default" $default) }}
{{- range $name, $user := $users }}
{{- if and (kindIs "map" $user) $user.password }}
{{- if and (kindIs "float64" $user.password) (ge $user.password 9007199254740992.0) }}
{{- fail (printf "the password of %s was read as a number, and has lost digits: put it in quotes" $name) }}
{{- end }}
{{- $_ := set $user "password" (include "aikv.text" $user.password) }}
{{- end }}
{{- end }}
{{- toYaml $users }}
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
    {{- if and (has .service.type (list "NodePort" "LoadBalancer")) .service.nodePort }}
    nodePort: {{ .service.nodePort }}
    {{- end }}
    {{- with .service.appProtocol }}
    appProtocol: {{ . }}
    {{- end }}
{{- end }}
