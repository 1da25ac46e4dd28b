# Both exporters check both sites. All keys: ../../examples/site-probe.yml
include: shared.yml
observer_site: ${SITE}
# A site that lacks what it `needs` is down. Any other dependency is a ticket.
public: {url: "${PUBLIC_URL}/health", needs: [/database, /redis]}
sites:
  - name: on-premise
    addresses: ["${ON_PREMISE_PUBLIC_ADDRESS}"]
    machines: ["${ON_PREMISE_ADDRESS}"]
    checks:    # One of these is called backend, and the other is left out.
      - {name: "${?ONE_HOST_CHECK}", url: "http://backend:8000/health", dependencies: [/database, /redis, /ollama]}
      - {name: "${?TWO_HOSTS_CHECK}", url: "http://${ON_PREMISE_ADDRESS}:8000/health", dependencies: [/database, /redis, /ollama]}
  - name: ${?CLOUD_SITE}
    addresses: ["${CLOUD_PUBLIC_ADDRESS}"]
    machines: ["${CLOUD_ADDRESS}"]
    # The standby's write port leads to no database until the promotion.
    checks: [{name: backend, url: "http://${CLOUD_ADDRESS}:8000/health", dependencies: [/redis, /ollama]}]
resolvers:
  - {name: public, address: "${PUBLIC_RESOLVER}"}
  - {name: provider, address: "${?NAME_SERVER}", role: authoritative}
anchors: [{name: resolver, tcp: "${PUBLIC_RESOLVER}:53"}]
provider: {interval: 30s, failures: 3, timeout: 10s, ttl: 60s}
objectives:
  rto: 5m
  down: 90s    # The provider's three failed checks. A shorter break, such as a router's restart, does not page.
