{{- $isCluster := include "aikv.isCluster" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "aikv.fullname" . }}
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
data:
  aikv.conf: |
    appendonly yes
    loglevel {{ .Values.valkeyLogLevel }}
    protected-mode no
    {{- if .Values.tls.enabled }}
    tls-auth-clients {{ ternary "yes" "no" .Values.tls.requireClientCertificate }}
    {{- end }}
    {{- if .Values.replica.enabled }}
    repl-diskless-sync {{ ternary "yes" "no" .Values.replica.disklessSync }}
    min-replicas-to-write {{ .Values.replica.minReplicasToWrite }}
    min-replicas-max-lag {{ .Values.replica.minReplicasMaxLag }}
    {{- end }}
    {{- /* The last line of an option counts: the user's override those above, not those below. */}}
    {{- with .Values.valkeyConfig }}
    {{- trim . | nindent 4 }}
    {{- end }}
    dir /data
    {{- if .Values.tls.enabled }}
    port 0
    tls-port 6379
    tls-cert-file /tls/{{ .Values.tls.serverPublicKey }}
    tls-key-file /tls/{{ .Values.tls.serverKey }}
    tls-ca-cert-file /tls/{{ .Values.tls.caPublicKey }}
    tls-replication yes
    {{- if $isCluster }}
    tls-cluster yes
    {{- end }}
    {{- else }}
    port 6379
    {{- end }}
    {{- if $isCluster }}
    cluster-enabled yes
    cluster-certificates {{ include "aikv.certificates" . }}
    cluster-forward yes
    # A pod stays in the shard of its StatefulSet, which the anti-affinity relies on.
    cluster-allow-replica-migration no
    cluster-direct-port-offset {{ int .Values.cluster.directPortOffset }}
    {{- end }}
    {{- if or .Values.metrics.enabled $isCluster }}
    metrics-port 9121
    metrics-bind 0.0.0.0
    {{- end }}
    {{- if and .Values.auth.enabled .Values.auth.aclConfig }}
    {{- .Values.auth.aclConfig | nindent 4 }}
    {{- end }}
  # Writes the configuration of this pod: with its users, and with its master.
  configure.sh: |
    set -eu
    umask 0077
    {{- if $isCluster }}
    {{- include "aikv.certificatesScript" (list . (printf "$HOSTNAME.%s" (include "aikv.domain" .))) | nindent 4 }}
    {{- end }}
    exec > /run/aikv/aikv.conf
    cat /config/aikv.conf
    {{- if or .Values.metrics.enabled $isCluster }}
    # This address serves IPv4 too, but needs a kernel with IPv6.
    if grep -qs . /proc/net/if_inet6; then echo 'metrics-bind ::'; fi
    {{- end }}
    {{- if $isCluster }}
    # The next pod lacks what CONFIG REWRITE adds, which must not count as an edit.
    echo '# aikv: generated'
    add_option() {
      printf '%s "%s"\n' "$1" "$(printf %s "$2" | sed 's/[\\"]/\\&/g')"
    }
    add_option cluster-secret "$CLUSTER_SECRET"
    add_option cluster-secret-alternate "${CLUSTER_SECRET_ALTERNATE-}"
    add_option cluster-store "$CLUSTER_STORE"
    {{- end }}
    {{- if .Values.auth.enabled }}
    add_user() {
      hash=$(printf %s "$(cat "/passwords/$2")" | sha256sum)
      echo "user $1 on #${hash%% *} $3"
    }
    {{- range $user, $settings := include "aikv.users" . | fromYaml }}
    add_user {{ $user | squote }} {{ include "aikv.passwordKey" (list $user $settings) | squote }} {{ required (printf "auth.aclUsers.%s needs permissions" $user) $settings.permissions | squote }}
    {{- end }}
    {{- end }}
    {{- if and .Values.auth.enabled (or .Values.replica.enabled $isCluster) }}
    {{- $name := .Values.replica.replicationUser }}
    {{- $user := get (include "aikv.users" . | fromYaml) $name | required "replica.replicationUser must be one of auth.aclUsers" }}
    echo 'masteruser "{{ $name }}"'
    # The quotes of the file know these two escapes.
    printf 'masterauth "%s"\n' "$(sed 's/[\\"]/\\&/g' {{ printf "/passwords/%s" (include "aikv.passwordKey" (list $name $user)) | squote }})"
    {{- end }}
    {{- if .Values.replica.enabled }}
    case $HOSTNAME in
      *-0) ;;
      *) echo 'replicaof {{ include "aikv.fullname" . }}-0.{{ include "aikv.domain" . }} 6379' ;;
    esac
    {{- end }}
  {{- if $isCluster }}
  # Runs before a pod gets SIGTERM. A master hands its shard over while it can still
  # redirect clients, and then keeps serving until they have had time to leave.
  drain.sh: |
    cli() { timeout 5 {{ include "aikv.cli" . }} "$@"; }
    {{- $files := include "aikv.certificates" . }}
    # The password travels to another pod only with TLS, which the cluster bus always has.
    peer_cli() {
      timeout 5 redis-cli -p 16379 --tls --cacert {{ $files }}/authorities.crt \
        --cert {{ $files }}/own.crt --key {{ $files }}/own.key "$@"
    }
    is_master() { cli role | grep -qx master; }
    # A node that has been removed from the cluster can only give its clients errors.
    if cli cluster info | grep -q '^cluster_slots_assigned:0'; then exit; fi
    # The second field begins with host:port@bus-port, and the third has the flags.
    cli cluster replicas "$(cli cluster myid)" |
      awk '$3 == "slave" { sub(/:[0-9]+@.*/, "", $2); print $2 }' |
      while read -r replica; do
        is_master || break
        peer_cli -h "$replica" cluster failover </dev/null
        for _ in 1 2 3 4 5; do is_master && sleep 1; done
      done
    sleep {{ .Values.cluster.drainSeconds }}
  {{- end }}
