# The dashboards start with the data source of this name and uid. override.yml gives Grafana this file and the variable.
apiVersion: 1
datasources:
  - name: Sentinel
    uid: sentinel-prometheus
    type: prometheus
    access: proxy
    url: $SENTINEL_PROMETHEUS_URL
    jsonData: {timeInterval: 15s, httpMethod: POST}
