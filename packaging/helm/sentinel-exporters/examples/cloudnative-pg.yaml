# CloudNativePG, for a Cluster named main in the same namespace. Declare the role in its spec.managed.roles:
#   {name: sentinel_exporter, login: true, inRoles: [pg_monitor], passwordSecret: {name: sentinel-exporter}}
# Create that Secret with the type kubernetes.io/basic-auth, the `username` sentinel_exporter, and a `password`.
# A pod that is deleted waits up to smartShutdownTimeout for open sessions, including the exporter's. Consider 10 s.
postgres-ha:
  enabled: true
  secrets: [sentinel-exporter]
  config:
    defaults:
      user: sentinel_exporter
      password_file: /secrets/sentinel-exporter/password
      database: app          # The application's database, whose loss pages. This is the operator's default.
      sslmode: require       # For verify-full, add main-pods to the Cluster's certificates.serverAltDNSNames.
    clusters:
      - name: main
        members: [{name: main, host: main-pods}]
        expected_members: 3  # The Cluster's instances. A pod that cannot be scheduled has no address.
        failover_time: 60s   # Add the Cluster's failoverDelay.
        demotes_old_leader: true
        store_servers: []    # The operator stores its state in Kubernetes, whose API runs on other machines.
        routes: {rw: "main-rw:5432", ro: "main-ro:5432", hosts: []}

# Each of the operator's own Services has one address. This one lists all pods, whether they are ready or not.
extraObjects:
  - apiVersion: v1
    kind: Service
    metadata: {name: main-pods}
    spec:
      clusterIP: None
      publishNotReadyAddresses: true
      selector: {cnpg.io/cluster: main, cnpg.io/podRole: instance}
      ports: [{name: postgres, port: 5432}]
