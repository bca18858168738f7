{{/* Not empty in a cluster. */}}
{{- define "aikv.isCluster" -}}
{{- if kindIs "map" .Values.cluster }}{{ if eq (toJson .Values.cluster.enabled) "true" }}true{{ end }}{{ end }}
{{- end }}

{{/* Number of StatefulSets of servers. */}}
{{- define "aikv.shardCount" -}}
{{- if include "aikv.isCluster" . }}{{ .Values.cluster.shards }}{{ else }}1{{ end }}
{{- end }}

{{/* Number of pods in each. */}}
{{- define "aikv.shardSize" -}}
{{- if include "aikv.isCluster" . }}{{ add1 .Values.cluster.replicas }}
{{- else }}{{ ternary (add1 .Values.replica.replicas) 1 .Values.replica.enabled }}
{{- end }}
{{- end }}

{{/* Name of one of them: (list root index). */}}
{{- define "aikv.shardName" -}}
{{- include "aikv.fullname" (first .) }}{{ if include "aikv.isCluster" (first .) }}-{{ last . }}{{ end }}
{{- end }}

{{/* Labels that select its pods: (list root index). */}}
{{- define "aikv.shardLabels" -}}
{{ include "aikv.selectorLabels" (first .) }}
{{- if include "aikv.isCluster" (first .) }}
aikv/shard: {{ last . | quote }}
{{- end }}
{{- end }}

{{/* Labels that select the pods of etcd or of the jobs, and no server: (list root suffix). */}}
{{- define "aikv.partLabels" -}}
app.kubernetes.io/name: {{ include "aikv.name" (first .) | trunc (sub 63 (len (last .)) | int) }}{{ last . }}
app.kubernetes.io/instance: {{ (first .).Release.Name }}
{{- end }}

{{/* Pods of this release as peers in a NetworkPolicy: (list root suffix…). */}}
{{- define "aikv.peers" -}}
{{- range rest . }}
- podSelector:
    matchLabels:
      {{- include "aikv.partLabels" (list (first $) .) | nindent 6 }}
{{- end }}
{{- end }}

{{/* An affinity, with a term added that keeps pods apart: (list root affinity labels). */}}
{{- define "aikv.antiAffinity" -}}
{{- $cluster := (first .).Values.cluster }}
{{- $affinity := deepCopy (index . 1 | default dict) }}
{{- $term := dict "topologyKey" $cluster.topologyKey "labelSelector" (dict "matchLabels" (last . | fromYaml)) }}
{{- if eq $cluster.antiAffinity "preferred" }}
{{- $term = dict "weight" 100 "podAffinityTerm" $term }}
{{- end }}
{{- $key := printf "%sDuringSchedulingIgnoredDuringExecution" $cluster.antiAffinity }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $_ := set $anti $key (append (get $anti $key | default list) $term) }}
{{- set $affinity "podAntiAffinity" $anti | toYaml }}
{{- end }}

{{/* Not empty if the chart runs an etcd. */}}
{{- define "aikv.hasEtcd" -}}
{{- if include "aikv.isCluster" . }}
{{- if not (or .Values.cluster.etcd.url .Values.cluster.etcd.existingSecret) }}true{{ end }}
{{- end }}
{{- end }}

{{/* The domain in which each member of that etcd has its name. */}}
{{- define "aikv.etcdDomain" -}}
{{ include "aikv.fullname" . }}-etcd.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The option cluster-store. */}}
{{- define "aikv.storeUrl" -}}
{{- with .Values.cluster.etcd.url }}{{ . }}
{{- else -}}
{{- $files := include "aikv.certificates" . -}}
etcds://{{ range $index := until 3 }}{{ if $index }},{{ end }}{{ include "aikv.fullname" $ }}-etcd-{{ $index }}.{{ include "aikv.etcdDomain" $ }}{{ end }}/aikv?cacert={{ $files }}/authorities.crt&cert={{ $files }}/own.crt&key={{ $files }}/own.key
{{- end }}
{{- end }}

{{/* The directory in which a pod has the certificates that follow from the cluster's secret. */}}
{{- define "aikv.certificates" -}}
/run/aikv/certificates
{{- end }}

{{/* The variables from which an init container makes them. */}}
{{- define "aikv.secretVariables" -}}
{{- $name := .Values.cluster.existingSecret | default (printf "%s-cluster" (include "aikv.fullname" .)) -}}
- name: CLUSTER_SECRET
  valueFrom:
    secretKeyRef:
      name: {{ $name }}
      key: cluster-secret
- name: CLUSTER_SECRET_ALTERNATE
  valueFrom:
    secretKeyRef:
      name: {{ $name }}
      key: cluster-secret-alternate
      optional: true
{{- end }}

{{/* The shell commands with which it does: (list root hosts). */}}
{{- define "aikv.certificatesScript" -}}
printf '%s\n' "$CLUSTER_SECRET" "${CLUSTER_SECRET_ALTERNATE-}" > /run/aikv/cluster-secret
aikv-cluster certificates --secret-file /run/aikv/cluster-secret \
  --hosts "{{ last . }}" --dir {{ include "aikv.certificates" (first .) }}
rm /run/aikv/cluster-secret
{{- end }}

{{/* An annotation that replaces the pods when the secrets change in the values. */}}
{{- define "aikv.secretChecksum" -}}
checksum/cluster-secret: {{ list .Values.cluster.secret (.Values.cluster.alternateSecret | default "") | toJson | sha256sum }}
{{- end }}

{{/* Not empty if the installed release has servers, and is not scaled to zero. */}}
{{- define "aikv.isRunning" -}}
{{- if ((lookup "apps/v1" "StatefulSet" .Release.Namespace (include "aikv.shardName" (list . 0))).spec).replicas }}true{{ end }}
{{- end }}

{{/* A Job cannot be changed or run again, so each revision has one of a new name. */}}
{{- define "aikv.applyJobName" -}}
{{ include "aikv.fullname" . }}-apply-{{ list .Release.Revision .Chart.Version .Chart.AppVersion .Values | toJson | sha256sum | trunc 8 }}
{{- end }}

{{/*
The specification of a job: (dict "root" root "script" shell commands "env" variables).
The script can call `apply SHARDS REPLICAS [OPTION…]`. That keeps the masters where they
are, since it runs beside a rolling upgrade and could promote a pod that is leaving.
*/}}
{{- define "aikv.jobSpec" -}}
{{- $script := .script }}
{{- $env := .env }}
{{- with .root -}}
backoffLimit: {{ .Values.cluster.job.backoffLimit }}
template:
  metadata:
    labels:
      {{- include "aikv.partLabels" (list . "-setup") | nindent 6 }}
      {{- with .Values.commonLabels }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
  spec:
    {{- /* A hook can run before the chart's service account exists. */}}
    {{- omit (include "aikv.podSettings" . | fromYaml) "serviceAccountName" | toYaml | nindent 4 }}
    restartPolicy: Never
    containers:
      - name: aikv-cluster
        image: {{ include "aikv.registry" . }}{{ .Values.image.repository }}:{{ .Values.cluster.job.imageTag | default .Values.image.tag | default .Chart.AppVersion }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
          - sh
          - -ec
          - |
            apply() {
              shards=$1 replicas=$2
              shift 2
              for shard in $(seq 0 $((shards - 1))); do
                set -- "$@" --shard "$(seq -s , -f "{{ include "aikv.fullname" . }}-$shard-%g.{{ include "aikv.domain" . }}:6379" 0 "$replicas")"
              done
              exec aikv-cluster apply --keep-masters yes --wait {{ .Values.cluster.job.waitSeconds | int }} "$@"
                {{- if .Values.tls.enabled }} \
                --tls yes --cacert /tls/{{ .Values.tls.caPublicKey }} --cert /tls/{{ .Values.tls.serverPublicKey }} --key /tls/{{ .Values.tls.serverKey }}
                {{- end }}
            }
            {{- $script | nindent 12 }}
        {{- if or .Values.auth.enabled $env }}
        env:
          {{- if .Values.auth.enabled }}
          {{- include "aikv.passwordVariable" . | nindent 10 }}
          {{- end }}
          {{- with $env }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
        {{- end }}
        securityContext:
          {{- toYaml .Values.securityContext | nindent 10 }}
        {{- with .Values.cluster.job.resources }}
        resources:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- if .Values.tls.enabled }}
        volumeMounts:
          - name: tls
            mountPath: /tls
            readOnly: true
    volumes:
      - name: tls
        secret:
          secretName: {{ .Values.tls.existingSecret }}
        {{- end }}
{{- end }}
{{- end }}
