defaults: {user: sentinel_exporter, password_file: "${SECRET_FILE}",
           gssencmode: disable, krbsrvname: postgres, requirepeer: postgres, ssl_min_protocol_version: TLSv1.3, sslcrl: /dev/null, sslcrldir: /, sslsni: "1"}
clusters: [{name: shop, members: [{host: 10.0.0.11}]}]
accept_differences: [TimeZone, pg2/statement_timeout]
machines: [{name: db1, site: on-premise, addresses: [10.0.0.11, 172.18.0.0/16]}]
peers: {urls: ["http://10.0.0.9:10061"], user: operator, password_file: "${SECRET_FILE}"}
