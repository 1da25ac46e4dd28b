deployments: [{name: jobs, servers: ["127.0.0.1:9131"], persistence: rdb}]
