{{- $exporters := include "sentinel.exporters" . | fromYaml }}
{{- $peers := .Values.extraPeers }}
{{- range $exporters }}{{ $peers = append $peers (include "sentinel.url" (list $ .)) }}{{ end }}

{{- range $name, $exporter := $exporters }}
{{- $metadata := include "sentinel.metadata" (list $ $name $name dict) }}
{{- $config := include "sentinel.config" (list $name .config) }}
{{- $state := mergeOverwrite (deepCopy $.Values.defaults.state) .state }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- $metadata | nindent 2 }}
data:
  {{ $name }}.yml: {{ $config | quote }}
{{- if $state.persistent }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- $metadata | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with $state.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources: {requests: {storage: {{ quote $state.size }}}}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- $metadata | nindent 2 }}
spec:
  selector: {{- include "sentinel.selector" (list $ $name) | nindent 4 }}
  ports: [{name: http, port: {{ .port }}, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- $metadata | nindent 2 }}
spec:
  # Only one process can use the state directory.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "sentinel.selector" (list $ $name) | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "sentinel.selector" (list $ $name) | nindent 8 }}
        {{- with .podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        # A changed configuration restarts the pod.
        checksum/config: {{ sha256sum $config }}
        {{- with .podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      # The exporter finishes its polls, saves its state and logs out of each Pi-hole.
      terminationGracePeriodSeconds: 40
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- $security := .podSecurityContext }}
      {{- if eq $name "site-probe" }}
      {{- /* This allows ping checks without a capability. The restricted profile permits it. */}}
      {{- $security = merge (deepCopy $security) (dict "sysctls" (list (dict "name" "net.ipv4.ping_group_range" "value" "0 2147483647"))) }}
      {{- end }}
      securityContext: {{- toYaml $security | nindent 8 }}
      {{- with $.Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- $_ := set $exporter "affinity" (include "sentinel.affinity" $exporter | fromYaml) }}
      {{- range $key := list "nodeSelector" "affinity" "tolerations" "priorityClassName" }}
      {{- with index $exporter $key }}
      {{ $key }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      containers:
        - name: exporter
          image: {{ printf "%s:%s" $.Values.image.repository (default $.Chart.AppVersion $.Values.image.tag) | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          args:
            - {{ $name }}-exporter
            - --config.file=/etc/sentinel/{{ $name }}.yml
            - --state.dir=/var/lib/sentinel
            {{- /* `env` and `args` may make the exporter a drop-in, which would keep this port on loopback. */}}
            {{- if not (regexMatch (printf ":%v(,|$)" .port) (join "," .args)) }}
            - --web.listen-address=:{{ .port }}
            {{- end }}
            {{- with .args }}{{ toYaml . | nindent 12 }}{{ end }}
          env:
            - {name: PEER_URLS, value: {{ join "," $peers | quote }}}
            {{- with .env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports: [{name: http, containerPort: {{ .port }}}]
          livenessProbe: {{- toYaml .livenessProbe | nindent 12 }}
          readinessProbe: {{- toYaml .readinessProbe | nindent 12 }}
          resources: {{- toYaml .resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/sentinel, readOnly: true}
            - {name: state, mountPath: /var/lib/sentinel}
            {{- range $index, $secret := .secrets }}
            - {name: secret-{{ $index }}, mountPath: {{ printf "/secrets/%s" $secret | quote }}, readOnly: true}
            {{- end }}
            {{- with .volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - {name: config, configMap: {name: {{ .fullname }}}}
        {{- if $state.persistent }}
        - {name: state, persistentVolumeClaim: {claimName: {{ .fullname }}}}
        {{- else }}
        - {name: state, emptyDir: {}}
        {{- end }}
        {{- range $index, $secret := .secrets }}
        {{- /* 288 is mode 0440. libpq rejects a key file that others can read. */}}
        - {name: secret-{{ $index }}, secret: {secretName: {{ quote $secret }}, defaultMode: 288}}
        {{- end }}
        {{- with .volumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
