# drift.bad.yml:6:15: components: unknown component 'adlists' (known are groups, lists, domains, clients, dns_hosts, dns_cnames, upstreams, dhcp_hosts, dns_settings, comments)
# drift.bad.yml:6:15: components: comments need include_comments: true
piholes:
  - {name: a, dns: 10.0.0.1}
drift:
  components: [groups, adlists, comments]
