{{- if include "aikv.hasEtcd" . }}
{{- $name := printf "%s-etcd" (include "aikv.fullname" .) }}
{{- $labels := include "aikv.partLabels" (list . "-etcd") }}
{{- $domain := include "aikv.etcdDomain" . }}
{{- $etcd := .Values.cluster.etcd }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
    app.kubernetes.io/component: etcd
spec:
  clusterIP: None
  # The members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  ports:
    - name: client
      port: 2379
    - name: peer
      port: 2380
  selector:
    {{- $labels | nindent 4 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
    app.kubernetes.io/component: etcd
spec:
  serviceName: {{ $name }}
  replicas: 3
  podManagementPolicy: Parallel
  # Time for the DNS name of a new pod to spread, before the next one is deleted.
  minReadySeconds: 30
  selector:
    matchLabels:
      {{- $labels | nindent 6 }}
  template:
    metadata:
      # No version is among them, so an upgrade of AiKv does not restart etcd.
      labels:
        {{- $labels | nindent 8 }}
        {{- with .Values.commonLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "aikv.podSettings" . | nindent 6 }}
      affinity:
        {{- include "aikv.antiAffinity" (list . (pick (.Values.affinity | default dict) "nodeAffinity") $labels) | nindent 8 }}
      containers:
        - name: etcd
          image: {{ include "aikv.registry" . }}{{ $etcd.image.repository }}:{{ include "aikv.text" $etcd.image.tag }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: ETCD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ETCD_INITIAL_CLUSTER
              value: {{ range $index := until 3 }}{{ if $index }},{{ end }}{{ $name }}-{{ $index }}=http://{{ $name }}-{{ $index }}.{{ $domain }}:2380{{ end }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
          readinessProbe:
            httpGet:
              path: /health
              port: client
            periodSeconds: 5
            timeoutSeconds: 5
          {{- with $etcd.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: data
              mountPath: /data
  persistentVolumeClaimRetentionPolicy:
    {{- toYaml (include "aikv.storage" . | fromYaml).retention | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $etcd.storage.className | default .Values.dataStorage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "aikv.volumeSize" (list . $name $etcd.storage.size) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- $labels | nindent 6 }}
---
# This etcd has no authentication, so only its members and the nodes may reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- $labels | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- include "aikv.peers" (list . "" "-etcd") | trim | nindent 8 }}
{{- end }}
