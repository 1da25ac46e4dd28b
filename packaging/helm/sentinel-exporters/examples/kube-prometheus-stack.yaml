# Add this to the values of your exporters if kube-prometheus-stack is installed as the release "monitoring".
# Further releases need only serviceMonitor and alertmanagerConfig. For the dashboards, list their kinds of exporters in prometheusRule.exporters.
serviceMonitor: {enabled: true, labels: {release: monitoring}}
prometheusRule:
  enabled: true
  exporters: []
  labels: {release: monitoring}
  links:
    dashboards: "https://grafana.example.org"
    runbooks: "https://sentinel.example.org/"  # An address at which your browser reaches any of the exporters.
alertmanagerConfig: {enabled: true}
dashboards: {enabled: true}
