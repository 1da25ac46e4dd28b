{{/* The enabled exporters as YAML: a map from each name to its values, with defaults, port and object name. */}}
{{- define "sentinel.exporters" -}}
{{- $enabled := dict -}}
{{- range $name, $port := dict "postgres-ha" 10061 "redis-sentinel" 10062 "pihole" 10063 "backup-status" 10064 "site-probe" 10065 -}}
  {{- $own := index $.Values $name -}}
  {{- if $own.enabled -}}
    {{- $exporter := deepCopy $.Values.defaults -}}
    {{- range $key, $value := $own }}{{ $_ := set $exporter $key $value }}{{ end -}}
    {{- $_ := set $exporter "port" $port -}}
    {{- $_ = set $exporter "fullname" (include "sentinel.name" (list $ $name)) -}}
    {{- $_ = set $enabled $name $exporter -}}
  {{- end -}}
{{- end -}}
{{- toYaml $enabled -}}
{{- end -}}

{{/* The name of an object, from (list ROOT SUFFIX). The suffix survives a long release name. */}}
{{- define "sentinel.name" -}}
{{- $suffix := index . 1 -}}
{{- $release := (index . 0).Release.Name | replace "." "-" | trunc (sub 62 (len $suffix) | int) | trimSuffix "-" -}}
{{- printf "%s-%s" $release $suffix -}}
{{- end -}}

{{/* From (list ROOT COMPONENT). */}}
{{- define "sentinel.selector" -}}
app.kubernetes.io/name: sentinel-exporters
app.kubernetes.io/instance: {{ (index . 0).Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end -}}

{{/* The metadata of an object, from (list ROOT SUFFIX COMPONENT EXTRA_LABELS). */}}
{{- define "sentinel.metadata" -}}
{{- $root := index . 0 -}}
name: {{ include "sentinel.name" . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "sentinel.selector" (list $root (index . 2)) | nindent 2 }}
  app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
  {{- with index . 3 }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end -}}

{{/* From (list ROOT EXPORTER). */}}
{{- define "sentinel.url" -}}
{{- $exporter := index . 1 -}}
http://{{ $exporter.fullname }}.{{ (index . 0).Release.Namespace }}.svc:{{ $exporter.port }}
{{- end -}}

{{/* The text of a configuration file, from (list NAME CONFIG). */}}
{{- define "sentinel.config" -}}
{{- $config := index . 1 -}}
{{- $parsed := kindIs "string" $config | ternary (toString $config | fromYaml) $config -}}
{{- if regexMatch `"(password|secret_key|session_token|token|authorization)":("[^$"]|[0-9])` (toJson $parsed) -}}
  {{- fail (printf "%s.config contains a password, which would be stored in a ConfigMap. List its Secret in %[1]s.secrets, and use the key that ends in _file." (index . 0)) -}}
{{- end -}}
{{- kindIs "string" $config | ternary $config (toYaml $config) -}}
{{- end -}}

{{/* The exporters that the rules of this release expect to exist, as a JSON list. */}}
{{- define "sentinel.expectedExporters" -}}
{{- $own := include "sentinel.exporters" . | fromYaml | keys -}}
{{- $names := concat $own .Values.prometheusRule.exporters | uniq | sortAlpha -}}
{{- .Values.prometheusRule.enabled | ternary $names list | toJson -}}
{{- end -}}

{{/* The address of the first Ingress, if there is one. */}}
{{- define "sentinel.ingressUrl" -}}
{{- $url := "" -}}
{{- range include "sentinel.exporters" . | fromYaml }}{{ with .ingress }}{{ if and .host (not $url) -}}
  {{- $url = printf "%s://%s" (empty .tlsSecret | ternary "http" "https") .host -}}
{{- end }}{{ end }}{{ end -}}
{{- $url -}}
{{- end -}}

{{/* An exporter's affinity as YAML. On a server's node, the exporter would fail together with what it should measure. */}}
{{- define "sentinel.affinity" -}}
{{- $affinity := deepCopy .affinity -}}
{{- if .avoidPods -}}
  {{- $key := "preferredDuringSchedulingIgnoredDuringExecution" -}}
  {{- $anti := get $affinity "podAntiAffinity" | default dict -}}
  {{- $terms := get $anti $key | default list -}}
  {{- range .avoidPods -}}
    {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" .) -}}
    {{- $terms = append $terms (dict "weight" 100 "podAffinityTerm" $term) -}}
  {{- end -}}
  {{- $_ := set $affinity "podAntiAffinity" (set $anti $key $terms) -}}
{{- end -}}
{{- toYaml $affinity -}}
{{- end -}}
