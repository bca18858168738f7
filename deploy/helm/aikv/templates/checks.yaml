{{- /* Combinations of values that the schema cannot refuse with a useful message. */}}
{{- $isCluster := include "aikv.isCluster" . }}
{{- $storage := .Values.dataStorage }}
{{- if and $storage.persistentVolumeClaimName (or .Values.replica.enabled $isCluster) }}
{{- fail "dataStorage.persistentVolumeClaimName is one volume, and replicas need one each" }}
{{- end }}
{{- if $isCluster }}
{{- $cluster := .Values.cluster }}
{{- if .Values.replica.enabled }}
{{- fail "replica.enabled does not apply to a cluster: turn it off and set cluster.replicas" }}
{{- end }}
{{- if or (.Values.replica.persistence).size (.Values.replica.persistence).storageClass }}
{{- fail "replica.persistence does not apply to a cluster: set dataStorage.requestedSize and dataStorage.className" }}
{{- end }}
{{- if not $storage.enabled }}
{{- fail "a cluster needs dataStorage.enabled, because a node keeps its identity on its volume" }}
{{- end }}
{{- if and $cluster.etcd.url $cluster.etcd.existingSecret }}
{{- fail "set either cluster.etcd.url or cluster.etcd.existingSecret" }}
{{- end }}
{{- if has (int $cluster.directPortOffset) (list 2742 10000) }}
{{- fail "cluster.directPortOffset must not be 2742 or 10000, which give the ports of the metrics and the cluster bus" }}
{{- end }}
{{- if and (or $cluster.secret $cluster.alternateSecret) $cluster.existingSecret }}
{{- fail "set either cluster.secret and cluster.alternateSecret, or cluster.existingSecret" }}
{{- end }}
{{- if lt (int .Values.terminationGracePeriodSeconds) (add $cluster.drainSeconds 20) }}
{{- fail "terminationGracePeriodSeconds must be at least cluster.drainSeconds plus 20, for the handover and the shutdown" }}
{{- end }}
{{- end }}
{{- /* The other kind has other pods and volumes, so it would start empty. */}}
{{- range list (include "aikv.standaloneName" .) (include "aikv.fullname" .) | uniq }}
{{- with (lookup "v1" "ConfigMap" $.Release.Namespace .).data }}
{{- if ne (hasKey . "drain.sh") (not (empty $isCluster)) }}
{{- fail "cluster.enabled cannot change in an installed release: install a second release and copy the data with aikv-follow" }}
{{- end }}
{{- end }}
{{- end }}
{{- /* As comments too, since `helm template` prints no notes. */}}
{{- include "aikv.warnings" . | replace "\n" "\n# " }}
