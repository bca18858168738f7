{{- if include "aikv.isCluster" . }}
{{- $name := include "aikv.fullname" . }}
{{- $cluster := .Values.cluster }}
{{- $installed := (lookup "v1" "ConfigMap" .Release.Namespace $name).data | default dict }}
{{- if and (hasKey $installed "drain.sh") (not (contains "cluster-certificates" (get $installed "aikv.conf"))) (include "aikv.isRunning" .) }}
{{- fail (printf "the running pods do not use TLS among themselves, so they cannot be replaced one at a time. Stop them, which keeps their volumes, and upgrade again, in Helm 4 with --force-conflicts:\n\n  kubectl scale statefulset --namespace %s --selector 'app.kubernetes.io/instance=%s,app.kubernetes.io/component!=etcd' --replicas=0" .Release.Namespace .Release.Name) }}
{{- end }}
{{- if not $cluster.existingSecret }}
{{- /* What was generated at the first installation; empty in `helm template`. */}}
{{- $old := (lookup "v1" "Secret" .Release.Namespace (printf "%s-cluster" $name)).data | default dict }}
{{- $secret := $cluster.secret | b64enc | default (get $old "cluster-secret") | default (randAlphaNum 32 | b64enc) }}
{{- $alternate := $cluster.alternateSecret | default "" | b64enc }}
{{- /* During a rolling upgrade, the old pods and the new must accept each other. */}}
{{- if and $old (include "aikv.isRunning" .) }}
{{- if not (and (has $secret (values $old)) (has (get $old "cluster-secret") (list $secret $alternate))) }}
{{- fail "the running pods would not accept the new ones. Change the secret in three upgrades: with the new one as cluster.alternateSecret; with the new one as cluster.secret and the old one as cluster.alternateSecret; and with cluster.alternateSecret empty" }}
{{- end }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-cluster
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
type: Opaque
data:
  cluster-secret: {{ $secret | quote }}
  cluster-secret-alternate: {{ $alternate | quote }}
{{- end }}
---
# The installed size, for the hook of the next upgrade. It is apart from the servers'
# configuration so that scaling restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-size
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
data:
  shards: {{ $cluster.shards | quote }}
  replicas: {{ $cluster.replicas | quote }}
---
# Forms the cluster, or adds the new pods and rebalances. It is not a hook, because
# `helm install --wait` runs hooks only when the pods are ready, and they need this first.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "aikv.applyJobName" . }}
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
spec:
  {{- include "aikv.jobSpec" (dict "root" . "script" (printf "apply %v %v" $cluster.shards $cluster.replicas)) | nindent 2 }}
---
{{- $env := list }}
{{- range list "shards" "replicas" }}
{{- $source := dict "configMapKeyRef" (dict "name" (printf "%s-size" $name) "key" . "optional" true) }}
{{- $env = append $env (dict "name" (printf "INSTALLED_%s" (upper .)) "valueFrom" $source) }}
{{- end }}
# Empties and removes the nodes whose pods an upgrade is about to delete. If it fails,
# so does the upgrade, and the pods stay.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-shrink
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "aikv.jobSpec" (dict "root" . "script" (include "aikv.shrinkScript" $cluster) "env" $env) | nindent 2 }}
{{- end }}

{{- define "aikv.shrinkScript" -}}
had_shards=${INSTALLED_SHARDS:-0} had_replicas=${INSTALLED_REPLICAS:-0}
if [ "$had_shards" -le {{ .shards }} ] && [ "$had_replicas" -le {{ .replicas }} ]; then
  echo "This upgrade removes no node."
  exit
fi
# Pods that the upgrade adds do not exist yet.
smaller() { if [ "$1" -lt "$2" ]; then echo "$1"; else echo "$2"; fi; }
apply "$(smaller "$had_shards" {{ .shards }})" "$(smaller "$had_replicas" {{ .replicas }})" --remove yes
{{- end }}
