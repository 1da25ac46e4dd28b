# The folder lies outside /var/lib/grafana/dashboards, where a provider of your own would load the dashboards again.
apiVersion: 1
providers:
  - name: sentinel-exporters
    folder: Sentinel
    type: file
    allowUiUpdates: false
    options: {path: /etc/sentinel/dashboards}
