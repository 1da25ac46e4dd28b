deployments: [{name: sessions, sentinels: ["127.0.0.11:24578"]}]
