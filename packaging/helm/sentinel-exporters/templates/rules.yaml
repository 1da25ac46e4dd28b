{{- /* rules/ links to alerts/. The files are read as data, because Helm would take their {{ $labels }} for its own. */}}
{{- $values := .Values.prometheusRule }}
{{- $expected := include "sentinel.expectedExporters" . | fromJsonArray }}
{{- if $values.enabled }}
{{- range $name := list "backup-status" "pihole" "postgres-ha" "redis-sentinel" "site-probe" "nodes" "month" "links" }}
{{- $rules := get $values.files $name | default ($.Files.Get (printf "rules/%s.yml" $name)) | fromYaml }}
{{- if not $rules.groups }}{{ fail (printf "prometheusRule.files.%s is not a rule file" $name) }}{{ end }}
{{- /* Another release may have any exporter. One that is not expected is missed only once Prometheus has had a target for it. */}}
{{- range $rules.groups }}{{ range .rules }}{{ if and (hasSuffix "NoExporter" (get . "alert")) (not (has $name $expected)) }}
  {{- $_ := set . "expr" (regexReplaceAll `absent\(\s*up\{[^}]*\}\s*\)` .expr "(vector(0) > 0)") }}
{{- end }}{{ end }}{{ end }}
{{- range $rules.groups }}{{ range .rules }}{{ if eq (get . "record") "sentinel:links" }}
  {{- $labels := .labels }}
  {{- $ingress := include "sentinel.ingressUrl" $ }}
  {{- with $values.links.status | default (and $ingress (printf "%s/service" $ingress)) }}{{ $_ := set $labels "status" . }}{{ end }}
  {{- with $values.links.runbooks | default $ingress }}{{ $_ := set $labels "runbooks" (printf "%s/" (trimSuffix "/" .)) }}{{ end }}
  {{- with $values.links.dashboards }}{{ $_ := set $labels "dashboards" (trimSuffix "/" .) }}{{ end }}
{{- end }}{{ end }}{{ end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "sentinel.metadata" (list $ $name "rules" $values.labels) | nindent 2 }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
{{- end }}
