# transient.bad.yml:4:16: transient: must be a list
backups:
  - name: orders
    transient: {jobs: true}
    places: [{name: disk, directory: /var/backups/orders}]
