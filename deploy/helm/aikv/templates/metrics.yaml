{{- with .Values.metrics }}
{{- if and .enabled .service.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "aikv.fullname" $ }}-metrics
  labels:
    {{- include "aikv.labels" $ | nindent 4 }}
    app.kubernetes.io/component: metrics
    {{- with .service.extraLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "aikv.serviceSpec" (dict "service" .service "port" .service.ports.http "target" "metrics") | nindent 2 }}
  selector:
    {{- include "aikv.selectorLabels" $ | nindent 4 }}
{{- with .serviceMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "aikv.fullname" $ }}
  labels:
    {{- include "aikv.labels" $ | nindent 4 }}
    {{- with merge (dict) (.extraLabels | default dict) (.additionalLabels | default dict) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "aikv.selectorLabels" $ | nindent 6 }}
      app.kubernetes.io/component: metrics
  namespaceSelector:
    matchNames: [{{ $.Release.Namespace }}]
  endpoints:
    - port: {{ .port }}
      path: /metrics
      honorLabels: {{ .honorLabels }}
      {{- with .interval }}
      interval: {{ . }}
      {{- end }}
      {{- with .scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
      {{- with .relabelings }}
      relabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- with .podTargetLabels }}
  podTargetLabels: {{ toJson . }}
  {{- end }}
  {{- with .sampleLimit }}
  sampleLimit: {{ . }}
  {{- end }}
  {{- with .targetLimit }}
  targetLimit: {{ . }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
