{{- /* alertmanager/ links to the generated file. */}}
{{- $values := .Values.alertmanagerConfig }}
{{- if $values.enabled }}
{{- $config := $values.file | default (.Files.Get "alertmanager/alertmanager-config.yml") | fromYaml }}
{{- if not $config.spec }}{{ fail "alertmanagerConfig.file is not an AlertmanagerConfig" }}{{ end }}
---
apiVersion: {{ $config.apiVersion }}
kind: AlertmanagerConfig
metadata: {{- include "sentinel.metadata" (list $ "inhibit-rules" "rules" $values.labels) | nindent 2 }}
spec: {{- toYaml $config.spec | nindent 2 }}
{{- end }}
