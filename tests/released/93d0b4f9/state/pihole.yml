piholes: [{name: pihole1, dns: "127.0.0.21:23735"}, {name: pihole2, dns: "127.0.0.22:22132"}, {name: pihole3, dns: "127.0.0.23:19000"}]
