{{- $name := include "aikv.fullname" . }}
{{- $isCluster := include "aikv.isCluster" . }}
{{- $storage := include "aikv.storage" . | fromYaml }}
{{- $claim := $storage.persistentVolumeClaimName }}
{{- /* A cluster has a StatefulSet per shard, and anything else has one. */}}
{{- range $shard := until (include "aikv.shardCount" . | int) }}
{{- with $ }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "aikv.shardName" (list . $shard) }}
  labels:
    {{- include "aikv.labels" . | nindent 4 }}
  {{- with .Values.workloadAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ include "aikv.shardSize" . }}
  {{- if $isCluster }}
  # No node is ready before the cluster is formed, and that needs all of them.
  podManagementPolicy: Parallel
  # Lets clients find a new pod before an upgrade deletes the next one.
  minReadySeconds: 5
  {{- end }}
  selector:
    matchLabels:
      {{- include "aikv.shardLabels" (list . $shard) | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "aikv.labels" . | nindent 8 }}
        {{- if $isCluster }}
        aikv/shard: {{ $shard | quote }}
        {{- end }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # A new configuration needs new pods.
        checksum/config: {{ include (print $.Template.BasePath "/configmap.yaml") . | sha256sum }}
        checksum/auth: {{ toJson .Values.auth | sha256sum }}
        {{- if $isCluster }}
        {{- include "aikv.secretChecksum" . | nindent 8 }}
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "aikv.podSettings" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- if $isCluster }}
      affinity:
        {{- include "aikv.antiAffinity" (list . .Values.affinity (include "aikv.shardLabels" (list . $shard))) | nindent 8 }}
      {{- else if .Values.affinity }}
      affinity:
        {{- toYaml .Values.affinity | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      initContainers:
        - name: configure
          image: {{ include "aikv.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [sh, /config/configure.sh]
          {{- if $isCluster }}
          env:
            {{- include "aikv.secretVariables" . | nindent 12 }}
            - name: CLUSTER_STORE
              {{- with .Values.cluster.etcd.existingSecret }}
              valueFrom:
                secretKeyRef:
                  name: {{ . }}
                  key: cluster-store
              {{- else }}
              value: {{ include "aikv.storeUrl" . | quote }}
              {{- end }}
          {{- end }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          {{- with .Values.initResources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: config
              mountPath: /config
              readOnly: true
            - name: run
              mountPath: /run/aikv
            {{- if .Values.auth.enabled }}
            - name: passwords
              mountPath: /passwords
              readOnly: true
            {{- end }}
        {{- with .Values.extraInitContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      containers:
        - name: aikv
          image: {{ include "aikv.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if $isCluster }}
          args:
            - /run/aikv/aikv.conf
            - --cluster-announce-hostname
            - $(POD_NAME).{{ include "aikv.domain" . }}
            - --cluster-announce-ip
            {{- if .Values.tls.enabled }}
            # A certificate can name the pods, but not their changing addresses.
            - $(POD_NAME).{{ include "aikv.domain" . }}
            {{- else }}
            # Other nodes learn a new address from the store, sooner than from DNS.
            - $(POD_IP)
            {{- end }}
          lifecycle:
            preStop:
              exec:
                command: [sh, /config/drain.sh]
          {{- else }}
          args: [/run/aikv/aikv.conf]
          {{- end }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          ports:
            - name: tcp
              containerPort: 6379
            {{- if $isCluster }}
            - name: bus
              containerPort: 16379
            {{- with .Values.cluster.directPortOffset }}
            - name: direct
              containerPort: {{ add 6379 . }}
            {{- end }}
            {{- end }}
            {{- if or .Values.metrics.enabled $isCluster }}
            - name: metrics
              containerPort: 9121
            {{- end }}
          {{- if or .Values.auth.enabled .Values.env $isCluster }}
          env:
            {{- if $isCluster }}
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            {{- end }}
            {{- if .Values.auth.enabled }}
            # For redis-cli, in probes and by hand.
            {{- include "aikv.passwordVariable" . | nindent 12 }}
            {{- end }}
            {{- range $key, $value := .Values.env }}
            - name: {{ $key }}
              value: {{ include "aikv.text" $value | quote }}
            {{- end }}
          {{- end }}
          {{- $cli := include "aikv.cli" . }}
          {{- $isAlive := dict "exec" (dict "command" (list "sh" "-c" (printf "%s ping" $cli))) }}
          {{- $isReady := dict "exec" (dict "command" (list "sh" "-c" (include "aikv.readinessTest" .))) }}
          {{- if $isCluster }}
          {{- $isAlive = dict "httpGet" (dict "path" "/livez" "port" "metrics") }}
          {{- $isReady = dict "httpGet" (dict "path" "/readyz" "port" "metrics") }}
          {{- end }}
          {{- if .Values.startupProbe.enabled }}
          startupProbe:
            {{- include "aikv.probe" (dict "probe" .Values.startupProbe "test" $isAlive) | nindent 12 }}
          {{- end }}
          {{- if .Values.livenessProbe.enabled }}
          livenessProbe:
            {{- include "aikv.probe" (dict "probe" .Values.livenessProbe "test" $isAlive) | nindent 12 }}
          {{- end }}
          {{- if .Values.readinessProbe.enabled }}
          readinessProbe:
            {{- include "aikv.probe" (dict "probe" .Values.readinessProbe "test" $isReady) | nindent 12 }}
          {{- end }}
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: data
              mountPath: /data
              {{- with $storage.subPath }}
              subPath: {{ . }}
              {{- end }}
            - name: run
              mountPath: /run/aikv
            - name: tmp
              mountPath: /tmp
            {{- if $isCluster }}
            - name: config
              mountPath: /config
              readOnly: true
            {{- end }}
            {{- if .Values.tls.enabled }}
            - name: tls
              mountPath: /tls
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ $name }}
        # In memory: the configuration holds passwords.
        - name: run
          emptyDir:
            medium: Memory
        - name: tmp
          emptyDir: {}
        {{- if .Values.auth.enabled }}
        - name: passwords
          secret:
            secretName: {{ include "aikv.passwordSecret" . }}
        {{- end }}
        {{- if .Values.tls.enabled }}
        - name: tls
          secret:
            secretName: {{ required "tls.enabled needs tls.existingSecret" .Values.tls.existingSecret }}
        {{- end }}
        {{- if not $storage.enabled }}
        - name: data
          emptyDir: {}
        {{- else if $claim }}
        - name: data
          persistentVolumeClaim:
            claimName: {{ $claim }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if and $storage.enabled (not $claim) }}
  persistentVolumeClaimRetentionPolicy:
    {{- toYaml $storage.retention | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "aikv.selectorLabels" . | nindent 10 }}
          {{- with $storage.labels }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
        {{- with $storage.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes: {{ toJson $storage.accessModes }}
        {{- with $storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "aikv.volumeSize" (list . (include "aikv.shardName" (list . $shard)) $storage.requestedSize) }}
  {{- end }}
{{- end }}
{{- end }}
