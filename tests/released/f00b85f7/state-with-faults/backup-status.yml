backups:
  - {name: orders, files: {names: "orders_*.sql.gz"}, places: [{name: disk, directory: /nonexistent/dumps}]}
  - {name: base, files: {names: "%F"}, places: [{name: disk, directory: /nonexistent/base}]}
reports: /nonexistent/reports
