# The values that the chart reads, with their types; "*" stands for any name. The chart
# warns about others. values.yaml explains them, but templates cannot read that file.
global: any
image:
  registry: any
  repository: any
  pullPolicy: any
  tag: any
imagePullSecrets: any
nameOverride: any
fullnameOverride: any
clusterDomain: any
serviceAccount:
  create: boolean
  automount: boolean
  annotations: any
  name: any
podAnnotations: any
podLabels: any
workloadAnnotations: any
commonLabels: any
podSecurityContext: any
securityContext: any
priorityClassName: any
runtimeClassName: any
service:
  type: any
  port: count
  annotations: any
  nodePort: count
  clusterIP: any
  loadBalancerClass: any
  loadBalancerSourceRanges: any
  appProtocol: any
networkPolicy:
  ingress: any
  egress: any
  labels: any
  annotations: any
resources: &resources
  limits: any
  requests: any
  claims: any
initResources: *resources
startupProbe: &probe
  enabled: boolean
  initialDelaySeconds: count
  periodSeconds: count
  timeoutSeconds: count
  failureThreshold: count
  successThreshold: count
  customProbe: any
  terminationGracePeriodSeconds: count
livenessProbe: *probe
readinessProbe: *probe
terminationGracePeriodSeconds: count
dataStorage:
  enabled: boolean
  persistentVolumeClaimName: any
  subPath: any
  requestedSize: quantity
  className: any
  accessModes: any
  keepPvc: boolean
  annotations: any
  labels: any
valkeyConfig: any
auth:
  enabled: boolean
  password: any
  usersExistingSecret: any
  aclUsers:
    "*":
      permissions: any
      password: any
      passwordKey: any
  aclConfig: any
replica:
  enabled: boolean
  replicas: count
  replicationUser: any
  disklessSync: boolean
  minReplicasToWrite: count
  minReplicasMaxLag: count
  persistence:
    size: quantity
    storageClass: any
    accessModes: any
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: any
    whenScaled: any
  service:
    enabled: boolean
    type: any
    port: count
    annotations: any
    nodePort: count
    clusterIP: any
    appProtocol: any
    loadBalancerClass: any
    loadBalancerSourceRanges: any
cluster:
  enabled: boolean
  shards: count
  replicas: count
  antiAffinity: any
  topologyKey: any
  directPortOffset: count
  secret: any
  alternateSecret: any
  existingSecret: any
  drainSeconds: count
  job:
    imageTag: any
    waitSeconds: count
    backoffLimit: count
    resources: *resources
  etcd:
    url: any
    existingSecret: any
    storage:
      size: quantity
      className: any
    resources: *resources
tls:
  enabled: boolean
  existingSecret: any
  serverPublicKey: any
  serverKey: any
  caPublicKey: any
  requireClientCertificate: boolean
nodeSelector: any
tolerations: any
affinity: any
topologySpreadConstraints: any
podDisruptionBudget:
  enabled: boolean
  minAvailable: any
  maxUnavailable: any
  unhealthyPodEvictionPolicy: any
valkeyLogLevel: any
env: any
extraInitContainers: any
extraContainers: any
extraVolumes: any
extraVolumeMounts: any
metrics:
  enabled: boolean
  service:
    enabled: boolean
    type: any
    ports:
      http: count
    annotations: any
    extraLabels: any
    appProtocol: any
    nodePort: count
    clusterIP: any
    loadBalancerClass: any
    loadBalancerSourceRanges: any
  serviceMonitor:
    enabled: boolean
    port: any
    extraLabels: any
    additionalLabels: any
    annotations: any
    interval: any
    scrapeTimeout: any
    relabelings: any
    metricRelabelings: any
    honorLabels: boolean
    podTargetLabels: any
    sampleLimit: any
    targetLimit: any
enabled: boolean
