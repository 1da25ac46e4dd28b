# The five exporters, Prometheus, Alertmanager and node_exporter, beside your own Compose project. All values are in .env: see README.md.
name: sentinel-monitoring

# Compose has no conditions, so the files in sites/ supply the values that follow from .env.
include:
  - path: services.yml
    env_file: [sites/both.env, "sites/${SITE:?copy example.env to .env}.env", "sites/host${CLOUD_ADDRESS:+s}.env"]
