{{- /* dashboards/ links to the generated files. Together they are too large for one object under `kubectl apply`. */}}
{{- $values := .Values.dashboards }}
{{- /* The chart provisions no data source, so its dashboards start with Grafana's default. */}}
{{- $provisioned := `"text":"Sentinel","value":"sentinel-prometheus"` }}
{{- if $values.enabled }}
{{- /* They fit the exporters that the rules expect. Without rules the exporters of other releases are unknown, so every panel stays. */}}
{{- $exporters := include "sentinel.expectedExporters" . | fromJsonArray | join "," }}
{{- $layouts := .Files.Get "dashboard-layouts.json" | mustFromJson }}
{{- range $path, $_ := .Files.Glob "dashboards/*.json" }}
{{- $name := base $path | trimSuffix ".json" }}
{{- $text := get $values.files $name | default ($.Files.Get $path) | mustFromJson | toRawJson }}
{{- $layout := get $layouts (printf "%s %s" $name $exporters) }}
{{- if and $layout (not (get $values.files $name)) }}
  {{- $board := mustFromJson $text }}
  {{- $byTitle := dict }}
  {{- range $board.panels }}{{ $_ := set $byTitle .title . }}{{ end }}
  {{- $panels := list }}
  {{- range $layout.panels }}
    {{- $place := dict "x" (index . 1) "y" (index . 2) "w" (index . 3) "h" (index . 4) }}
    {{- $panels = append $panels (set (get $byTitle (first .)) "gridPos" $place) }}
  {{- end }}
  {{- $_ := set $board "panels" $panels }}
  {{- if not $layout.hasAnnotations }}{{ $_ := set $board.annotations "list" list }}{{ end }}
  {{- $variables := list }}
  {{- range $board.templating.list }}
    {{- if or $layout.hasDatabases (ne .name "scope") }}{{ $variables = append $variables . }}{{ end }}
  {{- end }}
  {{- $_ = set $board.templating "list" $variables }}
  {{- $text = toRawJson $board }}
  {{- if not $layout.hasDatabases }}{{ $text = $text | replace "&${scope:queryparam}" "" | replace "$scope" ".+" }}{{ end }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "sentinel.metadata" (list $ (trimPrefix "sentinel-" $name | printf "dashboard-%s") "dashboards" $values.labels) | nindent 2 }}
  {{- with $values.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ $name }}.json: {{ $text | replace $provisioned `"text":"default","value":"default"` | quote }}
{{- end }}
{{- end }}
