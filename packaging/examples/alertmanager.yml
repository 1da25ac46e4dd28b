# Who is notified of which alert, and how soon. One incident pages once: the alert on its cause holds back the others.
# You need not run all exporters. Fill in your addresses under `global` and `receivers`.
# Check the file with `amtool check-config`. Needs Alertmanager 0.25 or later.
global:
  smtp_smarthost: mail.example.org:587
  smtp_from: alertmanager@example.org

route:
  receiver: mail                       # P2: tomorrow
  group_by: [alertname, site, pg_cluster, master_name, namespace, env, environment, team]
  group_wait: 1m
  group_interval: 5m
  repeat_interval: 1d
  routes:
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
    - matchers: ['priority="P0"']                      # the service is down
      receiver: page
      group_wait: 10s                                  # the alert on its cause can still hold it back
      group_interval: 20s                              # with less, a second Alertmanager repeats a page that has ended
      repeat_interval: 4h
    # One machine with several exporters is one incident.
    - matchers: ['alertname=~".+NoExporter"', 'priority="P1"']
      receiver: page
      group_by: [priority, namespace, env, environment, team]
      group_interval: 1m
    # These wait for a minute: a P0 with the same cause can still hold them back.
    - matchers: ['priority="P1"']
      receiver: page
      group_interval: 1m
      repeat_interval: 4h
      routes:                                          # the exporter may already have waited for a restore
        - matchers: ['alertname="PostgresDataLost"', 'kind=~"new_cluster|empty_upgrade|size_collapsed"']
          group_wait: 10s
    # A second ticket on lost data must not wait five minutes behind the first.
    - matchers: ['alertname=~".+DataMayBeLost"']
      group_interval: 1m

# The same rules as alertmanager/inhibit-rules.yml. `sentinel-rules alertmanager` writes them for other settings.
inhibit_rules:
  # A lost site takes all its servers with it. A missing leader is held back only if no other site works, because an operator
  # has to act on the other site.
  - source_matchers: ['alertname="SiteLost"']
    target_matchers: ['alertname=~"(Postgres|Redis|Backup|SiteCheck|SiteMetrics).+"', 'priority=~"P1|P2"', 'component=~"postgres|redis|dns|backup|site"']
    equal: ["namespace", "env", "environment", "team", "site"]
  # The runbook of SiteDown explains how to save lost writes.
  - source_matchers: ['alertname="SiteLost"', 'pg_cluster!=""']
    target_matchers: ['alertname=~"PostgresDataLost|PostgresWeakened"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="SiteLost"', 'master_name!=""']
    target_matchers: ['alertname=~"RedisWritesLost|RedisWeakened|RedisFailoverNotPossible|RedisSentinelMissing|RedisReplicaMissing"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  # These do not know the site of what they miss.
  - source_matchers: ['alertname=~"SiteLost|SiteLinkDown"']
    target_matchers: ['alertname=~"SiteAnchorDown|NodeMetricsMissing|ConfigurationUnmatched"']
    equal: ["namespace", "env", "environment", "team"]
  - source_matchers: ['alertname="SiteLost"', 'others="fail"', 'pg_cluster!=""']
    target_matchers: ['alertname=~"Postgres.+"', 'component="postgres"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="SiteLost"', 'others="fail"', 'master_name!=""']
    target_matchers: ['alertname=~"Redis.+"', 'component="redis"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  # A Redis that was lost with its whole site has nothing left to repair.
  - source_matchers: ['alertname="RedisLostWithSite"']
    target_matchers: ['alertname=~"Redis.+"', 'priority=~"P1|P2"', 'component="redis"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  - source_matchers: ['alertname="RedisLostWithSite"']
    target_matchers: ['alertname="RedisNoSentinelAnswers"']
    equal: ["namespace", "env", "environment", "team", "deployment"]
  - source_matchers: ['alertname="RedisLostWithSite"']
    target_matchers: ['alertname="MonthBudgetBurning"', 'service="redis"']
    equal: ["namespace", "env", "environment", "team"]
  # A broken link hides all servers of the other site. What is measured at its public address still counts.
  - source_matchers: ['alertname="SiteLinkDown"']
    target_matchers: ['alertname=~"(Postgres|Backup|SiteCheck|SiteDependency|SiteMetrics).+"', 'priority=~"P1|P2"', 'component=~"postgres|redis|dns|backup|site"']
    equal: ["namespace", "env", "environment", "team", "site"]
  - source_matchers: ['alertname="SiteLinkDown"']
    target_matchers: ['alertname=~"PostgresWeakened|SiteVpnDown"']
    equal: ["namespace", "env", "environment", "team"]
  - source_matchers: ['alertname="RedisBehindLink"']
    target_matchers: ['alertname=~"RedisWeakened|RedisRtoMissed|RedisFailoverNotPossible|RedisReplicationLag|RedisNobodyLooking|RedisReplicaMissing|RedisSentinelMissing"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  - source_matchers: ['alertname="RedisBehindLink"']
    target_matchers: ['alertname="RedisNoSentinelAnswers"']
    equal: ["namespace", "env", "environment", "team", "deployment"]
  # The write port, and possibly all servers that an exporter knows, were on the lost site.
  - source_matchers: ['alertname="SiteFailoverAwaited"']
    target_matchers: ['alertname=~"PostgresWriteRouteDown|PostgresNobodyLooking|RedisWriteRouteDown|RedisNobodyLooking|RedisNoSentinelAnswers"']
    equal: ["namespace", "env", "environment", "team"]
  - source_matchers: ['alertname="SiteDown"']
    target_matchers: ['alertname=~"Site.+"', 'priority=~"P1|P2"', 'alertname!~"SiteFailoverOverdue|SiteCertificateExpiring"', 'component=~"postgres|redis|dns|backup|site"']
    equal: ["namespace", "env", "environment", "team", "site"]
  # This page names the member to promote.
  - source_matchers: ['alertname="PostgresPromoteByHand"']
    target_matchers: ['alertname="PostgresNoLeader"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  # A site that responds with errors lacks its database or Redis.
  - source_matchers: ['alertname=~"PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown"']
    target_matchers: ['alertname=~"SiteDown|SitesDown"', 'answers="yes"']
    equal: ["namespace", "env", "environment", "team"]
  - source_matchers: ['alertname=~"PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown"']
    target_matchers: ['alertname=~"(Site|MonthBudget).+"', 'priority=~"P1|P2"', 'component=~"postgres|redis|dns|backup|site"']
    equal: ["namespace", "env", "environment", "team"]
  # A site fails whenever its database or Redis does.
  - source_matchers: ['alertname=~"PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown|PostgresOftenDown|RedisOftenDown"']
    target_matchers: ['alertname=~"SiteOftenDown|SiteRequestsFail"']
    equal: ["namespace", "env", "environment", "team"]
  - source_matchers: ['alertname="PiholesOftenDown"']
    target_matchers: ['alertname=~"PiholeNeedsAttention|PiholeDegraded"']
    equal: ["namespace", "env", "environment", "team"]
  - source_matchers: ['alertname="SiteOftenDown"']
    target_matchers: ['alertname="SiteRequestsFail"']
    equal: ["namespace", "env", "environment", "team"]
  # An outage or a split brain covers the other alerts of the same service.
  - source_matchers: ['alertname=~"PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown|PostgresSplitBrain|RedisSplitBrain|PiholesDown"']
    target_matchers: ['alertname=~"(Postgres|Redis|Pihole).+"', 'priority=~"P1|P2"']
    equal: ["namespace", "env", "environment", "team", "component", "pg_cluster", "master_name"]
  # Blocked clients go on to use up all connections.
  - source_matchers: ['alertname=~"PostgresNoLeader|PostgresWriteRouteDown"']
    target_matchers: ['alertname="PostgresClientsBlocked"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="PostgresClientsBlocked"']
    target_matchers: ['alertname=~"PostgresOldTransaction|PostgresConnectionsNearLimit|PostgresPoolNearLimit|PostgresSequenceRunningOut"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname=~"PostgresNoLeader|PostgresPromoteByHand|PostgresArchiverFailing"']
    target_matchers: ['alertname="BackupWalOld"']
    equal: ["namespace", "env", "environment", "team"]
  - source_matchers: ['alertname="PostgresSiteNotMonitored"']
    target_matchers: ['alertname="PostgresLagUnknown"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  # The failed leader is now a missing standby, and may hold the lost writes.
  - source_matchers: ['alertname="PostgresDataLost"', 'kind!="size_collapsed"']
    target_matchers: ['alertname=~"PostgresNoFailoverCandidate|PostgresMemberDiverged"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  # A diverged member no longer counts as a standby.
  - source_matchers: ['alertname="PostgresMemberDiverged"']
    target_matchers: ['alertname=~"PostgresNoFailoverCandidate|PostgresSiteWithoutStandby|PostgresStandbyMissing"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
  # The alert on a failed part already explains the lost redundancy.
  - source_matchers: ['alertname=~"PostgresNoFailoverCandidate|PostgresStandbyMissing|PostgresSiteWithoutStandby|PostgresDcs.+"']
    target_matchers: ['alertname="PostgresWeakened"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname=~"RedisFailoverNotPossible|RedisSentinelMissing|RedisReplicaMissing"']
    target_matchers: ['alertname="RedisWeakened"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  # A standby is missing or lags.
  - source_matchers: ['alertname="PostgresSiteWithoutStandby"']
    target_matchers: ['alertname="PostgresReplicationLag"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
  - source_matchers: ['alertname=~"PostgresSiteWithoutStandby|PostgresReplicationLag"']
    target_matchers: ['alertname="PostgresRpoAtRisk"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
  - source_matchers: ['alertname="PostgresSiteWithoutStandby"']
    target_matchers: ['alertname="SiteStandbyNotReady"']
    equal: ["namespace", "env", "environment", "team", "site"]
  - source_matchers: ['alertname="PostgresSiteWithoutStandby"']
    target_matchers: ['alertname="PostgresDcsWithoutQuorum"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
  # An exporter has already proved what the sites' disagreement suggests.
  - source_matchers: ['alertname=~"PostgresSplitBrain|RedisSplitBrain"']
    target_matchers: ['alertname="SitesDisagreeOnLeader"']
    equal: ["namespace", "env", "environment", "team", "service", "scope"]
  # Sentinels that disagree cannot fail over.
  - source_matchers: ['alertname="RedisSentinelsDisagree"']
    target_matchers: ['alertname="RedisFailoverNotPossible"']
    equal: ["namespace", "env", "environment", "team", "master_name"]

receivers:
  - name: page
    pagerduty_configs:
      - routing_key_file: /etc/prometheus/pagerduty.key
        severity: '{{ if eq .CommonLabels.priority "P0" }}critical{{ else }}error{{ end }}'
        description: &title >-         # of five at most: "[P1] orders: the last backup failed."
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
  - name: heartbeat                    # a service outside of all sites, which calls when nothing has come for 5 minutes
    webhook_configs: [{url: "https://heartbeat.example.org/YOURS", send_resolved: false}]
  - name: nobody
  # Other ways to be told. Name one of them in `route`, or move its lines to `page` or `mail`.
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
      - bot_token: YOURS               # of Alertmanager 0.26 on: bot_token_file
        chat_id: -1
        parse_mode: ""
        message: >-                    # the title, the runbook and the status page
          {{ if eq .Status "firing" }}[{{ .CommonLabels.priority }}]{{ else }}Over:{{ end }}
          {{- with or .Alerts.Firing .Alerts.Resolved }}{{ range $i, $one := . }}{{ if lt $i 5 }} {{ $one.Annotations.summary }}.{{ end }}
          {{- end }}{{ if gt (len .) 5 }} {{ len . }} in all.{{ end }}{{ end }}
          {{- if eq .Status "firing" }} {{ with (index .Alerts.Firing 0).Annotations }}{{ .runbook_url }} {{ .status_url }}{{ end }}{{ end }}
  - name: ntfy                         # its own template makes a message of what Alertmanager sends
    webhook_configs: [{url: "https://ntfy.example.org/YOURS?template=alertmanager"}]
