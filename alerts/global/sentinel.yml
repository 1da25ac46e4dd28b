# Alerts that need the metrics of all sites. Load this file only in a store that has them: a Prometheus that receives them by
# remote_write or federation, or Thanos Ruler. Each site's Prometheus must have the label `site` in its `external_labels`.
# ../README.md explains the conventions, and ../runbooks/ALERT.md what to do.
#
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
groups:
  - name: sentinel-global
    interval: 15s
    rules:
      # How long a site may send no metrics. Recorded for runbooks and dashboards; the rules contain the number itself.
      - record: global:silence_objective_seconds
        expr: vector(180)

      # The clocks of two Prometheus servers may differ. A series therefore counts as current if it has received a new sample
      # recently, whatever its timestamp.
      - record: global:active_sample_timestamp_seconds
        expr: >-
          label_join(
            max by (namespace, env, environment, team, site, service, scope, holder) (
              timestamp(ha_active{service=~"postgres|redis",exported_service=""}) and ha_active{exported_service=""} == 1
              and ignoring (holder) ha_service_up{exported_service=""} == 1
            ),
            "series_key", ",", "namespace", "env", "environment", "team", "site", "service", "scope", "holder"
          )

      # The leaders that an exporter sees accepting writes. While the sites are partitioned, each exporter sees only its own,
      # and none can prove a split brain.
      - record: global:working_leader:fresh
        expr: >-
          group by (namespace, env, environment, team, service, scope, holder) (
            label_join(
              max by (namespace, env, environment, team, site, service, scope, holder) (
                timestamp(ha_active{service=~"postgres|redis",exported_service=""}) and ha_active{exported_service=""} == 1
                and ignoring (holder) ha_service_up{exported_service=""} == 1
              ),
              "series_key", ",", "namespace", "env", "environment", "team", "site", "service", "scope", "holder"
            )
            unless on (series_key) (
              max by (series_key) (global:active_sample_timestamp_seconds)
              <= max by (series_key) (global:active_sample_timestamp_seconds offset 90s)
            )
          )

      # While the link is broken, only a store with the metrics of both sites can see that each has a leader. The leaders
      # that an exporter sees accepting writes. While the sites are partitioned, each exporter sees only its own, and none
      # can prove a split brain.
      - alert: SitesDisagreeOnLeader
        expr: >-
          (
            count by (namespace, env, environment, team, service, scope) (
              group by (namespace, env, environment, team, service, scope, holder) (
                label_join(
                  max by (namespace, env, environment, team, site, service, scope, holder) (
                    timestamp(ha_active{service=~"postgres|redis",exported_service=""})
                    and ha_active{exported_service=""} == 1
                    and ignoring (holder) ha_service_up{exported_service=""} == 1
                  ),
                  "series_key", ",", "namespace", "env", "environment", "team", "site", "service", "scope", "holder"
                )
                unless on (series_key) (
                  max by (series_key) (global:active_sample_timestamp_seconds)
                  <= max by (series_key) (global:active_sample_timestamp_seconds offset 90s)
                )
              )
            ) > 1
          )
          unless on (namespace, env, environment, team, service, scope) (
            ALERTS{alertname=~"PostgresSplitBrain|RedisSplitBrain",alertstate="firing"}
            unless on (namespace, env, environment, team, service, scope)
              ALERTS{alertname="SitesDisagreeOnLeader",alertstate="firing",target_site=""}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P0
          component: site
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: {{ $value }} {{ $labels.service }} leaders accept writes:{{ range printf "group by (holder)
            (ha_active{service=%q,scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} == 1 and ignoring
            (holder) ha_service_up{namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} == 1)" $labels.service
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env
            $labels.environment $labels.team | query | sortByLabel "holder" }} {{ .Labels.holder }}{{ end }}
          description: >-
            Exporters on different sites see different leaders accept writes, and have done so for more than a minute. What
            one side writes will be lost. Fence one side first, and choose later which data to keep.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/SitesDisagreeOnLeader.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SitesDisagreeOnLeader.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ if match "postgres|redis" $labels.service }}?var-scope={{ $labels.scope }}{{ end }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Only the exporters' series count. Their `up` series keep arriving while the exporters are down.
      - record: global:newest_sample_timestamp_seconds
        expr: >-
          label_join(
            max by (namespace, env, environment, team, site) (
              max_over_time(
                (timestamp(up{site!="",job=~"postgres-ha|redis-sentinel|pihole|backup-status|site-probe"}) or timestamp(sentinel_exporter_build_info{site!=""}))[1d:1m]
              )
            ),
            "series_key", ",", "namespace", "env", "environment", "team", "site"
          )

      # Only the exporters' series count. Their `up` series keep arriving while the exporters are down.
      - record: global:silence_seconds
        expr: >-
          time()
          - max by (namespace, env, environment, team, site) (
            max_over_time(
              (timestamp(up{site!="",job=~"postgres-ha|redis-sentinel|pihole|backup-status|site-probe"}) or timestamp(sentinel_exporter_build_info{site!=""}))[1d:1m]
            )
          )

      # The central store cannot alert on that site. A site whose clock is behind sends samples with old timestamps, but new
      # ones keep arriving. Only the exporters' series count. Their `up` series keep arriving while the exporters are down.
      # Thresholds: global:silence_objective_seconds = 180.
      - alert: SiteMetricsStale
        expr: >-
          max by (namespace, env, environment, team, site) (
            (
              (
                time()
                - label_join(
                  max by (namespace, env, environment, team, site) (
                    max_over_time(
                      (timestamp(up{site!="",job=~"postgres-ha|redis-sentinel|pihole|backup-status|site-probe"}) or timestamp(sentinel_exporter_build_info{site!=""}))[1d:1m]
                    )
                  ),
                  "series_key", ",", "namespace", "env", "environment", "team", "site"
                )
              ) > 180
            )
            and on (series_key) (
              max by (series_key) (global:newest_sample_timestamp_seconds)
              <= max by (series_key) (global:newest_sample_timestamp_seconds offset 2m)
            )
          )
          unless on (namespace, env, environment, team, site) (
            label_join(ALERTS{alertname=~"SiteLost|SiteLinkDown|SiteDown"}, "site", "", "target_site")
            unless on (namespace, env, environment, team, site) ALERTS{alertname="SiteMetricsStale",alertstate="firing"}
          )
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: site
        annotations:
          summary: "{{ $labels.site }}: no metrics for {{ $value | humanizeDuration }}"
          description: >-
            Its Prometheus has stopped, or cannot reach this store. The site may be healthy and still send its own alerts.
            Rules that need the metrics of both sites cannot fire.{{ with query "sentinel:links{runbooks!=''}" }} {{ first .
            | label "runbooks" }}runbooks/SiteMetricsStale.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteMetricsStale.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Alertmanager forwards it to an external service, which notifies you when it stops arriving.
      - alert: Watchdog
        expr: vector(1)
        labels:
          severity: none
          priority: none
          component: site
          site: all
        annotations:
          summary: The alerting pipeline is up
          description: >-
            This alert always fires. If it stops arriving, Prometheus, Alertmanager or the network has failed, and no other
            alert would arrive either.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/Watchdog.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}
