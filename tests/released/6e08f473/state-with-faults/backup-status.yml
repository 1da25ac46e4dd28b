backups:
  - {name: orders, files: {names: "orders_*.sql.gz"}, places: [{name: disk, directory: /nonexistent/dumps}]}
reports: /nonexistent/reports
