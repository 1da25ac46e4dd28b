# Patroni under Zalando's postgres-operator, for a cluster named acid-main in the same namespace.
# Add the role to the cluster's manifest (users: {sentinel_exporter: []}), and run: GRANT pg_monitor TO sentinel_exporter;
postgres-ha:
  enabled: true
  secrets: [sentinel-exporter.acid-main.credentials.postgresql.acid.zalan.do]
  config:
    defaults:
      user: sentinel_exporter
      password_file: /secrets/sentinel-exporter.acid-main.credentials.postgresql.acid.zalan.do/password
      database: shop        # The application's database, whose loss pages: one of the manifest's `databases`.
      sslmode: require
    clusters:
      - name: acid-main
        patroni: http://acid-main-patroni:8008
        store_servers: []   # Patroni stores its state in Kubernetes, whose API runs on other machines.
        routes: {rw: "acid-main:5432", hosts: []}   # If clients read from the standbys, add ro: "acid-main-repl:5432".

# The operator's own Services do not expose Patroni's API. The exporter discovers all members through this one.
extraObjects:
  - apiVersion: v1
    kind: Service
    metadata: {name: acid-main-patroni}
    spec:
      selector: {application: spilo, cluster-name: acid-main}
      ports: [{name: patroni, port: 8008}]
