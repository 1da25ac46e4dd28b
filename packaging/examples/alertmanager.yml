# The routes group the alerts of one incident and choose their receiver, and the inhibit rules hold back its tickets.
# You need not run all exporters. Fill in your addresses under `global` and `receivers`.
# Check the file with `amtool check-config`. Needs Alertmanager 0.25 or later.
global:
  smtp_smarthost: mail.example.org:587
  smtp_from: alertmanager@example.org

route:
  receiver: mail                       # P2: tickets for the next working day
  group_by: [alertname, site, pg_cluster, master_name, namespace, env, environment, team]
  group_wait: 1m
  group_interval: 5m
  repeat_interval: 1d
  routes:
    # To send some of the suite's alerts elsewhere, put your routes here: see "Route the alerts" in alerts/README.md.
    # Begin of the entries of sentinel-rules. Its next patch replaces them.
    # End of the entries of sentinel-rules.
    - matchers: ['alertname="Watchdog"']               # always fires (alerts/global/sentinel.yml)
      receiver: heartbeat
      group_wait: 0s
      group_interval: 50s                              # shorter than `repeat_interval`, or every other one is left out
      repeat_interval: 1m
    - matchers: ['priority=~"P3|none"']                # only on dashboards, or used by `inhibit_rules`
      receiver: nobody
    # One failed machine is one notification of each priority, however many services it carries.
    - matchers: ['failed_machine!=""', 'priority="P0"']
      receiver: page
      group_by: &machine [priority, failed_machine, namespace, env, environment, team]
      group_wait: 10s
      group_interval: 20s
      repeat_interval: 4h
    - matchers: ['failed_machine!=""', 'priority="P1"']
      receiver: page
      group_by: *machine
      group_interval: 1m
      repeat_interval: 4h
    - matchers: ['failed_machine!=""']
      group_by: *machine
    # A lost site is one notification, with the databases that need a manual failover.
    - matchers: ['target_site!=""', 'priority="P0"']
      receiver: page
      group_by: [priority, target_site, namespace, env, environment, team]
      group_wait: 10s
      group_interval: 20300ms                          # a multiple of the rules' 5 s could fall between the ends of two alerts
      repeat_interval: 4h
    - matchers: ['priority="P0"']                      # the service is down
      receiver: page
      group_wait: 10s
      group_interval: 20s                              # with less, a second Alertmanager repeats a page that has ended
      repeat_interval: 4h
    # One machine with several exporters is one incident.
    - matchers: ['alertname=~".+NoExporter"', 'priority="P1"']
      receiver: page
      group_by: [priority, namespace, env, environment, team]
      group_interval: 1m
    - matchers: ['priority="P1"']
      receiver: page
      group_wait: 5s                                   # the rules have already waited
      group_interval: 1m
      repeat_interval: 4h
      routes:                                          # a further outage must not wait a minute behind the first
        - matchers: ['alertname=~"Site(CheckDown|ClientsNotServed|AddressDown|RequestsFail|FailoverOverdue)|Piholes(Often)?Down|Postgres(HungPostmaster|SessionsRefused)|Redis(WritesRefused|ReadOnlyErrors|ClientsRefused|CanaryFailing|AofWriteFailing)"']
          group_interval: 20s
    # The users may return from a standby within minutes.
    - matchers: ['alertname=~"SiteProviderCheckMisleads|SiteFailoverUnexpected"']
      group_wait: 5s
      group_interval: 1m
    # The next snapshot or rotation may replace the last copy, and the exporter has already waited for a reload.
    - matchers: ['alertname=~".+DataMayBeLost"']
      group_wait: 5s
      group_interval: 1m

# The same rules as alertmanager/inhibit-rules.yml. `sentinel-rules alertmanager` writes them for other settings.
inhibit_rules:
  # A lost site takes all its servers with it.
  - source_matchers: ['alertname="SiteLost"']
    target_matchers: ['alertname=~"(Postgres|Redis|Backup|SiteCheck).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from=""']
    equal: ["namespace", "env", "environment", "team", "site"]
  # The same for a check with labels of its own.
  - source_matchers: ['alertname="SiteLost"']
    target_matchers: ['alertname=~"(SiteCheck).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from="check"']
    equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
  # The Prometheus on a site that returns in parts does not know that the site was lost.
  - source_matchers: ['alertname="SiteLost"', 'pg_cluster!=""']
    target_matchers: ['alertname="PostgresWeakened"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="SiteLost"', 'master_name!=""']
    target_matchers: ['alertname=~"RedisWeakened|RedisSentinelMissing|RedisReplicaMissing"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  - source_matchers: ['alertname="SiteLost"', 'others="fail"', 'pg_cluster!=""']
    target_matchers: ['alertname=~"Postgres.+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component="postgres"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="SiteLost"', 'others="fail"', 'master_name!=""']
    target_matchers: ['alertname=~"Redis.+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component="redis"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  # A Redis that was lost with its whole site has nothing left to repair.
  - source_matchers: ['alertname="RedisLostWithSite"']
    target_matchers: ['alertname=~"Redis.+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component="redis"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  # A broken link hides all servers of the other site. What is measured at its public address still counts.
  - source_matchers: ['alertname="SiteLinkDown"']
    target_matchers: ['alertname=~"(Postgres|Backup|SiteCheck|SiteDependency).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from=""']
    equal: ["namespace", "env", "environment", "team", "site"]
  # The same for a check with labels of its own.
  - source_matchers: ['alertname="SiteLinkDown"']
    target_matchers: ['alertname=~"(SiteCheck|SiteDependency).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from="check"']
    equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
  - source_matchers: ['alertname="RedisBehindLink"']
    target_matchers: ['alertname=~"RedisRtoMissed|RedisReplicationLag"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  - source_matchers: ['alertname="SiteDown"']
    target_matchers: ['alertname=~"Site.+"', 'alertname!~"SiteCertificateExpiring|SiteProviderCheckMisleads|SiteFailoverUnexpected"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from=""']
    equal: ["namespace", "env", "environment", "team", "site"]
  # The same for a check with labels of its own.
  - source_matchers: ['alertname="SiteDown"']
    target_matchers: ['alertname=~"Site.+"', 'alertname!~"SiteCertificateExpiring|SiteProviderCheckMisleads|SiteFailoverUnexpected"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from="check"']
    equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
  - source_matchers: ['alertname="PiholesOftenDown"']
    target_matchers: ['alertname=~"PiholeNeedsAttention|PiholeDegraded"']
    equal: ["namespace", "env", "environment", "team", "component"]
  # Each Pi-hole that does not resolve is a part of that page.
  - source_matchers: ['alertname="PiholesDown"']
    target_matchers: ['alertname=~"PiholeDown|PiholeUpstreamDead|PiholeDnsEngineFailed|PiholeRtoMissed"']
    equal: ["namespace", "env", "environment", "team", "component"]
  # An outage or a split brain covers the tickets of the same service.
  - source_matchers: ['alertname=~"PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown|PostgresSplitBrain|RedisSplitBrain"']
    target_matchers: ['alertname=~"(Postgres|Redis).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"']
    equal: ["namespace", "env", "environment", "team", "component", "pg_cluster", "master_name"]
  - source_matchers: ['alertname="PostgresClientsBlocked"']
    target_matchers: ['alertname=~"PostgresOldTransaction|PostgresConnectionsNearLimit|PostgresPoolNearLimit|PostgresSequenceRunningOut"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="PostgresSiteNotMonitored"']
    target_matchers: ['alertname="PostgresLagUnknown"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  # A diverged member no longer counts as a standby.
  - source_matchers: ['alertname="PostgresMemberDiverged"']
    target_matchers: ['alertname="PostgresStandbyMissing"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
  # The alert on a failed part already explains the lost redundancy.
  - source_matchers: ['alertname=~"PostgresNoFailoverCandidate|PostgresStandbyMissing|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum|PostgresDcsAlarm|PostgresDcsMemberDown"']
    target_matchers: ['alertname="PostgresWeakened"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname=~"RedisFailoverNotPossible|RedisSentinelMissing|RedisReplicaMissing"']
    target_matchers: ['alertname="RedisWeakened"']
    equal: ["namespace", "env", "environment", "team", "master_name"]

receivers:
  - name: page
    pagerduty_configs:
      - routing_key_file: /etc/prometheus/pagerduty.key
        severity: '{{ if eq .CommonLabels.priority "P0" }}critical{{ else }}error{{ end }}'
        description: &title >-         # the summaries of up to five alerts: "[P1] orders: the last backup failed."
          {{ if eq .Status "firing" }}[{{ .CommonLabels.priority }}]{{ else }}Over:{{ end }}
          {{- with or .Alerts.Firing .Alerts.Resolved }}{{ range $i, $one := . }}{{ if lt $i 5 }} {{ $one.Annotations.summary }}.{{ end }}
          {{- end }}{{ if gt (len .) 5 }} {{ len . }} in all.{{ end }}{{ end }}
        class: '{{ .CommonLabels.alertname }}'
        component: '{{ .CommonLabels.component }}'
        group: '{{ .CommonLabels.site }}'
        details:                       # alerts/links.yml has the addresses of the links
          what: '{{ range .Alerts.Firing }}{{ .Annotations.description }} {{ end }}'
          runbook: '{{ range .Alerts.Firing }}{{ .Annotations.runbook_url }} {{ end }}'
          status: '{{ range .Alerts.Firing }}{{ .Annotations.status_url }} {{ end }}'
          dashboard: '{{ range .Alerts.Firing }}{{ .Annotations.dashboard_url }} {{ end }}'
  - name: mail
    email_configs:
      - to: operators@example.org
        send_resolved: true
        headers: {Subject: *title}
  - name: heartbeat                    # a service outside of all sites, which notifies you if it receives nothing for 5 minutes
    webhook_configs: [{url: "https://heartbeat.example.org/YOURS", send_resolved: false}]
  - name: nobody
  # Other receivers. Name one of them in `route`, or move its lines to `page` or `mail`.
  - name: slack
    slack_configs:
      - api_url_file: /etc/prometheus/slack.url
        channel: '#operations'
        send_resolved: true
        title: *title
        title_link: '{{ (index .Alerts 0).Annotations.runbook_url }}'
        text: '{{ range .Alerts.Firing }}{{ .Annotations.description }} {{ .Annotations.status_url }} {{ end }}'
  - name: telegram
    telegram_configs:
      - bot_token: YOURS               # or bot_token_file, with Alertmanager 0.26 or later
        chat_id: -1
        parse_mode: ""
        message: >-                    # the title, the runbook and the status page
          {{ if eq .Status "firing" }}[{{ .CommonLabels.priority }}]{{ else }}Over:{{ end }}
          {{- with or .Alerts.Firing .Alerts.Resolved }}{{ range $i, $one := . }}{{ if lt $i 5 }} {{ $one.Annotations.summary }}.{{ end }}
          {{- end }}{{ if gt (len .) 5 }} {{ len . }} in all.{{ end }}{{ end }}
          {{- if eq .Status "firing" }} {{ with (index .Alerts.Firing 0).Annotations }}{{ .runbook_url }} {{ .status_url }}{{ end }}{{ end }}
  - name: ntfy                         # its own template makes a message of what Alertmanager sends
    webhook_configs: [{url: "https://ntfy.example.org/YOURS?template=alertmanager"}]
