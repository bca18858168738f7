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
      port: 2381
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
      labels:
        {{- $labels | nindent 8 }}
        {{- with .Values.commonLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        {{- include "aikv.secretChecksum" . | nindent 8 }}
    spec:
      {{- include "aikv.podSettings" . | nindent 6 }}
      affinity:
        {{- include "aikv.antiAffinity" (list . (pick (.Values.affinity | default dict) "nodeAffinity") $labels) | nindent 8 }}
      initContainers:
        - name: certificates
          image: {{ include "aikv.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - sh
            - -ec
            - |
              {{- include "aikv.certificatesScript" (list . (printf "$HOSTNAME.%s,127.0.0.1" $domain)) | nindent 14 }}
          env:
            {{- include "aikv.secretVariables" . | nindent 12 }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          {{- with .Values.initResources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: run
              mountPath: /run/aikv
      containers:
        - name: etcd
          image: {{ include "aikv.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/app/deploy/docker/etcd.sh]
          env:
            - name: ETCD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ETCD_INITIAL_CLUSTER
              value: {{ range $index := until 3 }}{{ if $index }},{{ end }}{{ $name }}-{{ $index }}=https://{{ $name }}-{{ $index }}.{{ $domain }}:2381{{ end }}
            {{- range $variable, $file := dict "CACERT" "authorities.crt" "CERT" "own.crt" "KEY" "own.key" }}
            - name: ETCDCTL_{{ $variable }}
              value: {{ include "aikv.certificates" $ }}/{{ $file }}
            {{- end }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2381
          readinessProbe:
            # Kubernetes has no certificate with which to ask.
            exec:
              command: [etcdctl, endpoint, health]
            periodSeconds: 5
            timeoutSeconds: 5
          {{- with $etcd.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: run
              mountPath: /run/aikv
              readOnly: true
      volumes:
        - name: run
          emptyDir:
            medium: Memory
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
# Only its members and the nodes need to reach it.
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
