# The names are those of Valkey's own chart, so that its values files fit; what is
# different is said here. A value that is not in this file gets a warning.
# docs/operating/kubernetes.md tells how to begin.

global:
  # Registry instead of image.registry.
  imageRegistry: ""
  imagePullSecrets: []

image:
  registry: ""
  # Built from the Dockerfile in the repository's root.
  repository: aikv
  pullPolicy: IfNotPresent
  # The chart's appVersion if empty.
  tag: ""

imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local

serviceAccount:
  create: true
  # AiKv never talks to Kubernetes.
  automount: false
  annotations: {}
  name: ""

podAnnotations: {}
podLabels: {}
workloadAnnotations: {}
commonLabels: {}

# An ordinary user, whose number the image knows as aikv.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

priorityClassName: ""
runtimeClassName: ""

# Where clients write: the master if there are replicas, any node in a cluster.
service:
  type: ClusterIP
  port: 6379
  annotations: {}
  nodePort: 0
  clusterIP: ""
  loadBalancerClass: ""
  loadBalancerSourceRanges: []
  appProtocol: ""

# Who may reach the pods, and whom they may: `ingress` and `egress` as in the
# specification of a NetworkPolicy; with `labels` and `annotations`. Example, which
# lets in pods of the same namespace:
#
#   networkPolicy:
#     ingress:
#       - from: [{ podSelector: {} }]
networkPolicy: {}

# Requests and limits of the server. It needs 250 MB beside its data, so maxmemory
# in valkeyConfig must be at least that much below the memory limit: 256mb for
# 512Mi, 1750mb for 2Gi. Above 3 GiB of data, leave another 1 GB.
resources: {}
# Those of the init containers. In a cluster they run Deno, and need 150 MB.
initResources: {}

# Each can be replaced by a probe of your own: customProbe.
startupProbe:
  enabled: true
  initialDelaySeconds: 0
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 60
  customProbe: {}
# Any answer is a sign of life, also while data are loaded.
livenessProbe:
  enabled: true
  initialDelaySeconds: 0
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
  customProbe: {}
# Clients come when the data are loaded, and to a replica when it has synced.
readinessProbe:
  enabled: true
  initialDelaySeconds: 0
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 3
  successThreshold: 1
  customProbe: {}

# Seconds to save the data at the end, and for replicas to catch up.
terminationGracePeriodSeconds: 120

# A volume a pod. Unlike in Valkey's chart it is there unless turned off: data
# survive the pod.
dataStorage:
  enabled: true
  # An existing claim, if there are no replicas.
  persistentVolumeClaimName: ""
  subPath: ""
  requestedSize: 8Gi
  # The cluster's default class if empty.
  className: ""
  accessModes: [ReadWriteOnce]
  # Without this the claims are deleted with the release.
  keepPvc: true
  annotations: {}
  labels: {}

# Lines of the configuration file. They add to the chart's defaults, such as
# `appendonly yes`, and override them. Ports, directory, certificates, users and the
# master are the chart's.
valkeyConfig: ""

auth:
  enabled: true
  # Password of the default user. If empty, one is generated at the first
  # installation and stays; the notes after the installation say how to read it.
  password: ""
  # An existing secret with a password a user. Its keys are the users' names, or
  # passwordKey. The name may be a template.
  usersExistingSecret: ""
  # Further users, or other rights of the default one, which may do everything:
  #
  #   reader:
  #     permissions: "~* -@all +@read +ping +info"
  #     password: secret
  #     passwordKey: reader
  aclUsers: {}
  # Lines `user …` that are added as they are. They stand in a ConfigMap: passwords
  # only as `#` and their SHA-256.
  aclConfig: ""

# Pods that follow the first one, which is the master. They do not take over when it
# is gone, but Kubernetes starts it again. For failover, use `cluster` instead.
replica:
  enabled: false
  # Besides the master.
  replicas: 2
  # The user that replicas log in as. It needs +psync +replconf +ping.
  replicationUser: default
  disklessSync: true
  minReplicasToWrite: 0
  minReplicasMaxLag: 10
  # The volume of each pod, the master's too. What is empty is taken from dataStorage,
  # and a size turns volumes on even if dataStorage.enabled is off. Kubernetes cannot change
  # the volumes of an installed release.
  persistence:
    size: ""
    storageClass: ""
    accessModes: []
  # whenDeleted and whenScaled, instead of dataStorage.keepPvc.
  persistentVolumeClaimRetentionPolicy: {}
  # Reads from any pod.
  service:
    enabled: true
    type: ClusterIP
    port: 6379
    annotations: {}
    nodePort: 0
    clusterIP: ""
    appProtocol: ""
    loadBalancerClass: ""
    loadBalancerSourceRanges: []

# Shards with automatic failover. Each shard is a StatefulSet, and needs dataStorage.
# An installed release cannot be switched to or from a cluster.
cluster:
  enabled: false
  # With 1, any keys can be used together: the usual highly available set-up.
  shards: 3
  # Per shard, besides the master.
  replicas: 1
  # Whether the pods of a shard must run on different machines (required), or only
  # should (preferred). The same applies to the members of the bundled etcd.
  antiAffinity: required
  # The node label that tells machines apart; topology.kubernetes.io/zone for zones.
  topologyKey: kubernetes.io/hostname
  # Cluster-aware clients and replicas use port 6379 plus this; 0 for no such port.
  directPortOffset: 5000
  # The certificates of the nodes and of etcd are derived from it. At least 32 random
  # characters. If empty, one is generated at the first installation and stays.
  secret: ""
  # A second secret that is accepted while the secret is being changed.
  alternateSecret: ""
  # Instead of both: an existing secret with the key cluster-secret, and optionally
  # cluster-secret-alternate.
  existingSecret: ""
  # Seconds for which a pod that is being deleted keeps serving, after it has handed
  # its shard to a replica, so that Services and clients learn of both.
  drainSeconds: 10
  # The jobs that form the cluster, rebalance it, and drain it before it shrinks.
  job:
    # image.tag if empty.
    imageTag: ""
    # How long one attempt waits for the nodes.
    waitSeconds: 600
    backoffLimit: 3
    resources: {}
  etcd:
    # An existing etcd, as the option cluster-store names it:
    # etcd://etcd-0.etcd,etcd-1.etcd,etcd-2.etcd/shop. If this and existingSecret are
    # empty, the chart runs an etcd of three members with the values below.
    url: ""
    # Instead, for a URL with a password: an existing secret with the key cluster-store.
    existingSecret: ""
    storage:
      size: 4Gi
      className: ""
    resources: {}

# TLS for clients. The nodes of a cluster always use it among themselves.
tls:
  enabled: false
  # A secret with these keys.
  existingSecret: ""
  serverPublicKey: server.crt
  serverKey: server.key
  caPublicKey: ca.crt
  requireClientCertificate: false

nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []

# Only if there are replicas. In a cluster it applies to each shard.
podDisruptionBudget:
  enabled: true
  minAvailable: null
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: ""

# debug, verbose, notice, warning
valkeyLogLevel: notice

# Environment variables of the server, such as AIKV_V8_FLAGS.
env: {}

extraInitContainers: []
extraContainers: []
extraVolumes: []
extraVolumeMounts: []

# The server answers Prometheus itself: there is no exporter beside it.
metrics:
  enabled: false
  service:
    enabled: true
    type: ClusterIP
    ports:
      http: 9121
    annotations: {}
    extraLabels: {}
    appProtocol: ""
  serviceMonitor:
    enabled: false
    port: metrics
    extraLabels: {}
    additionalLabels: {}
    annotations: {}
    interval: 30s
    scrapeTimeout: ""
    relabelings: []
    metricRelabelings: []
    honorLabels: false
    podTargetLabels: []
    sampleLimit: 0
    targetLimit: 0
