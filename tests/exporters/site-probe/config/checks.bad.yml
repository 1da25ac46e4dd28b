# checks.bad.yml:15:16: name: check 'public' is given twice
# checks.bad.yml:16:9: needs one of the keys url, tcp, ping and dns
# checks.bad.yml:17:9: needs one of the keys url, tcp, ping and dns
# checks.bad.yml:18:30: tcp: not an address: '10.0.0.1' (like 10.0.0.1:5432)
# checks.bad.yml:19:55: greeting: not none, postgres, redis or tls: 'hello'
# checks.bad.yml:20:32: preset: unknown preset 'grafna' (known: alertmanager, grafana, loki, minio, ollama, patroni, prometheus, thanos)
# checks.bad.yml:21:68: dependencies: not the path of a value: 'database' (like /database)
# checks.bad.yml:22:43: query: 'a b' is not a domain name: only printable ASCII without blanks and backslashes is allowed
# checks.bad.yml:23:63: down: applies only to sites: the objective of a check is `certificate`
public: {url: "https://shop.example/ready"}
sites:
  - name: one
    addresses: 10.0.0.1
    checks:
      - {name: public, ping: 10.0.0.1}
      - {name: none}
      - {name: both, ping: 10.0.0.1, tcp: "10.0.0.1:1"}
      - {name: no_port, tcp: 10.0.0.1}
      - {name: greeting, tcp: "10.0.0.1:1", greeting: hello}
      - {name: preset, preset: grafna, url: "http://10.0.0.1"}
      - {name: dependencies, url: "http://10.0.0.1", dependencies: [database]}
      - {name: dns, dns: 10.0.0.1, query: "a b"}
      - {name: objectives, ping: 10.0.0.1, objectives: {down: 5m}}
