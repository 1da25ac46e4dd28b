piholes:
  - {name: one, dns: 10.0.0.2, api: {url: "http://10.0.0.2", basic_auth: {user: monitor, password_file: "${SECRET_FILE}"}}}
accept_differences: [dns.cache.*]
machines: [{name: db1, site: on-premise, addresses: [10.0.0.11, 172.18.0.0/16]}]
peers: {urls: ["http://10.0.0.9:10061"], user: operator, password_file: "${SECRET_FILE}"}
