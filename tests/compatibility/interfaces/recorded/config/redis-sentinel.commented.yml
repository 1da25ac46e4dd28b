deployments: [{name: cache, servers: ["unix:///run/redis/redis-server.sock"]}]
accept_differences: [slowlog-*]
machines: [{name: db1, site: on-premise, addresses: [10.0.0.11, 172.18.0.0/16]}]
peers: {urls: ["http://10.0.0.9:10061"], user: operator, password_file: "${SECRET_FILE}"}
