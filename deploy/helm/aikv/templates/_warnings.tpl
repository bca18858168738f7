{{/* A line for each value that is unknown or has the wrong type: (list path values known). */}}
{{- define "aikv.valueWarnings" -}}
{{- $patterns := dict "any" "" "boolean" "^(true|false)$" "count" `^"?[0-9]*"?$`
  "quantity" `^"?([0-9.]+([eE][0-9]+|[KMGTPE]i|[mkMGTPE])?)?"?$` }}
{{- range $name, $value := index . 1 }}
{{- $path := print (first $) $name }}
{{- $known := get (last $) $name | default (get (last $) "*") }}
{{- if kindIs "invalid" $value }}
{{- else if not $known }}
WARNING: {{ $path }} is not a value of this chart.
{{- else if kindIs "string" $known }}
{{- if not (regexMatch (get $patterns $known) (toJson $value)) }}
WARNING: {{ $path }} should be a {{ $known }}, not {{ toJson $value }}.
{{- end }}
{{- else if kindIs "map" $value }}
{{- include "aikv.valueWarnings" (list (print $path ".") $value $known) }}
{{- else }}
WARNING: {{ $path }} should be a map.
{{- end }}
{{- end }}
{{- end }}

{{/* All warnings, each after a line break. */}}
{{- define "aikv.warnings" -}}
{{- include "aikv.valueWarnings" (list "" .Values (.Files.Get "known-values.yaml" | fromYaml)) }}
{{- end }}
