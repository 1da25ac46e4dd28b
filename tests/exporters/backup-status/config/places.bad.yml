# places.bad.yml:7:11: name: not a name: 'a/b' (its report is a file of that name)
# places.bad.yml:9:33: directory: not an absolute path: 'backups'
# places.bad.yml:10:16: name: place 'disk' is given twice
# places.bad.yml:12:11: name: backup 'orders' is given twice
# places.bad.yml:14:20: names: not a pattern: 'orders_%Q.gz' (% must be followed by one of Y m d H M S y F T s z :z Z %)
backups:
  - name: a/b
    places:
      - {name: disk, directory: backups}
      - {name: disk, directory: /var/backups}
  - name: orders
  - name: orders
    places: [{name: disk, directory: /var/backups/orders}]
    files: {names: "orders_%Q.gz"}
