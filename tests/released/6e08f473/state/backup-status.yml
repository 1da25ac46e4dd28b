backups: [{name: orders, schedule: {every: 1m}, files: {names: "orders_%Y%m%d_%H%M%S.sql.gz"}, places: [{name: disk, directory: /nonexistent}],
           pgbackrest: {stanza: orders, info_file: /nonexistent}}]
