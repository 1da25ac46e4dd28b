piholes: [{name: pihole1, dns: "127.0.0.21:24545"}, {name: pihole2, dns: "127.0.0.22:30117"}, {name: pihole3, dns: "127.0.0.23:31748"}]
