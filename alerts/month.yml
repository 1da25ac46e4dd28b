# The downtime of each service in this month (UTC), and an alert if its budget will not last. Load this file beside those of the
# exporters. It records about 60 samples a minute, and one or two for each check.
# README.md explains the conventions, and runbooks/ALERT.md what to do.
#
# - Each sum is carried from one evaluation to the next. A month therefore needs no month of stored samples. Prometheus may be
#   down for up to a day without loss, because the exporters keep counting.
# - Exporters see an outage at different moments, and one may be cut off. Each outage counts with the shortest duration reported
#   by an exporter that observed all of it, or else with the longest. That duration is final five minutes after the outage.
#
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
groups:
  - name: month
    interval: 1m
    rules:
      # How old a sample may be to count as evidence: one scrape a minute, plus half a minute of delay. Recorded for runbooks
      # and dashboards; the rules contain the number itself.
      - record: month:freshness_seconds
        expr: vector(90)

      # How often month.yml is evaluated. Change it only with that interval. Recorded for runbooks and dashboards; the rules
      # contain the number itself.
      - record: month:step_seconds
        expr: vector(60)

      # The share of a month in which each service has to be up. Recorded for runbooks and dashboards; the rules contain the
      # number itself.
      - record: month:target_ratio
        expr: vector(0.999)

  - name: month-2
    interval: 1m
    rules:
      - record: month:number
        expr: month()

      - record: month:watching
        expr: >-
          (
            ha_service_up{service=~"postgres|postgres_clients|redis",exported_service=""}
            or ha_service_up{service=~"site|dns",scope="all",exported_service=""}
          )
          and present_over_time(ha_service_up[89s])

      # The outages that are too young to tell from a broken link. They are counted at the next evaluation. Thresholds:
      # month:link_check_seconds = 45.
      - record: month:counted_seconds
        expr: >-
          (
            last_over_time(month:counted_seconds[1d] offset 1s)
            and (
              ha_open_outage_seconds{service=~"postgres|redis",exported_service=""} < 45
              and on (namespace, env, environment, team) ha_service_up{service="site",exported_service=""}
            )
          )
          or (
            ha_unavailable_seconds_total{service=~"postgres|postgres_clients|redis",exported_service=""}
            or ha_unavailable_seconds_total{service=~"site|dns",scope="all",exported_service=""}
          )

      - record: month:counted_timestamp_seconds
        expr: >-
          time()
          + (
            0
            * (
              (
                ha_service_up{service=~"postgres|postgres_clients|redis",exported_service=""}
                or ha_service_up{service=~"site|dns",scope="all",exported_service=""}
              )
              and present_over_time(ha_service_up[89s])
            )
          )

      - record: month:master_site
        expr: >-
          group by (namespace, env, environment, team, service, scope, target_site) (
            ha_holder_info{service="redis",exported_service=""}
            and on (namespace, env, environment, team, job, instance, service, scope, holder) (
              ha_active{exported_service=""} == 1
            )
          )
          or on (namespace, env, environment, team, service, scope) (
            last_over_time(month:master_site[1d] offset 1s)
            and on (namespace, env, environment, team, service, scope) ha_look_interval_seconds{exported_service=""}
          )

      # The databases whose active server was on a site from which nothing arrived, at some time since the last evaluation.
      # For an exporter that has seen no leader since its start, it may be on any site. Thresholds:
      # month:exporter_start_seconds = 120.
      - record: month:cut_off
        expr: >-
          group by (namespace, env, environment, team, service, scope, target_site) (
            label_join(last_over_time(ha_cause_info{cause="site_silent",exported_service=""}[90s]), "target_site", "", "who")
            or (
              month:master_site
              unless on (namespace, env, environment, team, scope, target_site) label_join(
                redis_sentinel_node_site_info
                and on (namespace, env, environment, team, master_name, node) min_over_time(redis_sentinel_node_up[90s]) == 1,
                "scope", "", "master_name"
              )
            )
            or (
              label_join(postgres_ha_member_up, "scope", "", "pg_cluster")
              * on (namespace, env, environment, team, job, instance, scope) group_left (service)
                topk by (namespace, env, environment, team, job, instance, scope) (
                  1,
                  last_over_time(ha_open_outage_seconds{service="postgres",exported_service=""}[75s]) + 120
                  >= on (namespace, env, environment, team, job, instance) group_left ()
                    max by (namespace, env, environment, team, job, instance) (
                      sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds
                    )
                )
            )
          )
          and on (namespace, env, environment, team, target_site) (
            last_over_time(
              site_check_failure_info{check!="public",check!="provider",reason=~"connect_timeout|unreachable"}[90s]
            )
            or ALERTS{alertname="SiteLinkDown"}
          )
          unless on (namespace, env, environment, team, target_site) (
            min_over_time(site_check_up{check!="public",check!="provider"}[90s]) == 1 and site_check_up
            and site_check_up offset 1m
          )

      # The downtime since the last evaluation. A counter that fell was reset. A database behind a broken link is down only
      # from the loss of its site, unless it has failed over. The outages that are too young to tell from a broken link. They
      # are counted at the next evaluation. How much longer another exporter knew the state. It has already counted the
      # downtime of that period. Thresholds: month:link_check_seconds = 45, month:freshness_seconds = 90.
      - record: month:growth_seconds
        expr: >-
          (
            (
              (
                (
                  (
                    (
                      (
                        ha_open_outage_start_timestamp_seconds{exported_service=""}
                        - on (namespace, env, environment, team, job, instance) group_left ()
                          max by (namespace, env, environment, team, job, instance) (
                            sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                          )
                      )
                      or ha_open_outage_start_timestamp_seconds{exported_service=""}
                    )
                    + ha_open_outage_seconds{exported_service=""}
                  )
                  or (
                    (
                      ha_last_outage_end_timestamp_seconds{exported_service=""}
                      - on (namespace, env, environment, team, job, instance) group_left ()
                        max by (namespace, env, environment, team, job, instance) (
                          sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                        )
                    )
                    or ha_last_outage_end_timestamp_seconds{exported_service=""}
                  )
                )
                - on (namespace, env, environment, team, service, scope) group_left ()
                  max by (namespace, env, environment, team, service, scope) (
                    last_over_time(month:cut_off[90s])
                    * on (namespace, env, environment, team, target_site) group_left ()
                      max by (namespace, env, environment, team, target_site) (
                        label_join(
                          (
                            (
                              ha_open_outage_start_timestamp_seconds{service="site",exported_service=""}
                              - on (namespace, env, environment, team, job, instance) group_left ()
                                max by (namespace, env, environment, team, job, instance) (
                                  sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                                )
                            )
                            or ha_open_outage_start_timestamp_seconds{service="site",exported_service=""}
                          )
                          unless ha_open_outage_start_timestamp_seconds{service="site",exported_service=""} offset 1m,
                          "target_site", "", "scope"
                        )
                      )
                  )
              ) > 0
            )
            and month:growth_seconds offset 1m == 0
            unless (
              ha_open_outage_seconds{service=~"postgres|redis",exported_service=""} < 45
              and on (namespace, env, environment, team) ha_service_up{service="site",exported_service=""}
            )
          )
          or (
            (
              0
              * (
                ha_unavailable_seconds_total{service=~"postgres|postgres_clients|redis",exported_service=""}
                or ha_unavailable_seconds_total{service=~"site|dns",scope="all",exported_service=""}
              )
            )
            and on (namespace, env, environment, team, service, scope) (
              (
                label_join(
                  last_over_time(ha_cause_info{cause="site_silent",exported_service=""}[90s]),
                  "target_site", "", "who"
                )
                or (
                  month:master_site
                  unless on (namespace, env, environment, team, scope, target_site) label_join(
                    redis_sentinel_node_site_info
                    and on (namespace, env, environment, team, master_name, node) (
                      min_over_time(redis_sentinel_node_up[90s]) == 1
                    ),
                    "scope", "", "master_name"
                  )
                )
                or (
                  label_join(postgres_ha_member_up, "scope", "", "pg_cluster")
                  * on (namespace, env, environment, team, job, instance, scope) group_left (service)
                    topk by (namespace, env, environment, team, job, instance, scope) (
                      1,
                      last_over_time(ha_open_outage_seconds{service="postgres",exported_service=""}[75s]) + 120
                      >= on (namespace, env, environment, team, job, instance) group_left ()
                        max by (namespace, env, environment, team, job, instance) (
                          sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds
                        )
                    )
                )
              )
              and on (namespace, env, environment, team, target_site) (
                last_over_time(
                  site_check_failure_info{check!="public",check!="provider",reason=~"connect_timeout|unreachable"}[90s]
                )
                or ALERTS{alertname="SiteLinkDown"}
              )
              unless on (namespace, env, environment, team, target_site) (
                (
                  min_over_time(site_check_up{check!="public",check!="provider"}[90s]) == 1 and site_check_up
                  and site_check_up offset 1m
                )
                or label_join(
                  min_over_time(ha_service_up{service="site",exported_service=""}[2m]) == 0,
                  "target_site", "", "scope"
                )
              )
            )
            unless on (namespace, env, environment, team, service, scope) (
              ha_failovers_total{kind!="unseen",exported_kind!="unseen",exported_service=""}
              > ha_failovers_total{exported_service=""} offset 1m
            )
          )
          or clamp_min(
            (
              ha_unavailable_seconds_total{service=~"postgres|postgres_clients|redis",exported_service=""}
              or ha_unavailable_seconds_total{service=~"site|dns",scope="all",exported_service=""}
            )
            - last_over_time(month:counted_seconds[1d] offset 1s)
            - (
              (
                max by (namespace, env, environment, team, service, scope) (
                  last_over_time(month:counted_timestamp_seconds[1d] offset 1s)
                )
                - on (namespace, env, environment, team, service, scope) group_right ()
                  last_over_time(month:counted_timestamp_seconds[1d] offset 1s)
              ) > 90
            ),
            0
          )
          or (
            (
              (
                (
                  last_over_time(month:counted_seconds[1d] offset 1s)
                  and (
                    ha_open_outage_seconds{service=~"postgres|redis",exported_service=""} < 45
                    and on (namespace, env, environment, team) ha_service_up{service="site",exported_service=""}
                  )
                )
                or (
                  ha_unavailable_seconds_total{service=~"postgres|postgres_clients|redis",exported_service=""}
                  or ha_unavailable_seconds_total{service=~"site|dns",scope="all",exported_service=""}
                )
              )
              - last_over_time(month:counted_seconds[1d] offset 1s)
            ) >= 0
          )
          or (
            (
              ha_unavailable_seconds_total{service=~"postgres|postgres_clients|redis",exported_service=""}
              or ha_unavailable_seconds_total{service=~"site|dns",scope="all",exported_service=""}
            )
            and last_over_time(month:counted_seconds[1d] offset 1s)
          )
          or (
            0
            * (
              ha_unavailable_seconds_total{service=~"postgres|postgres_clients|redis",exported_service=""}
              or ha_unavailable_seconds_total{service=~"site|dns",scope="all",exported_service=""}
            )
          )

      # The sum, if it has not changed for five minutes. It is then final.
      - record: month:calm_seconds
        expr: month:down_seconds offset 1m == month:down_seconds offset 6m

      # The downtime since the last final sum, for each exporter that has reported without a gap. Exporters may report the
      # same outage up to two minutes apart, and under vmalert the sum follows two minutes later.
      - record: month:unsettled_seconds
        expr: >-
          (
            (
              sum_over_time(month:growth_seconds[270s])
              and on (namespace, env, environment, team, service, scope) (
                month:down_seconds offset 1m == month:down_seconds offset 6m
              )
              and last_over_time(month:watching[1m] offset 30s)
              and month:watching offset 2m
              and month:watching offset 3m
            )
            or (
              last_over_time(month:unsettled_seconds[1m] offset 30s) + month:growth_seconds
              unless on (namespace, env, environment, team, service, scope) (
                month:down_seconds offset 1m == month:down_seconds offset 6m
              )
            )
          )
          and (
            (
              ha_service_up{service=~"postgres|postgres_clients|redis",exported_service=""}
              or ha_service_up{service=~"site|dns",scope="all",exported_service=""}
            )
            and present_over_time(ha_service_up[89s])
          )
          unless (
            count_over_time(ha_service_up{exported_service=""}[90s])
            < count_over_time(ha_service_up{exported_service=""}[90s] offset 90s) - 1
          )
          unless on (namespace, env, environment, team, job, instance) changes(sentinel_exporter_start_time_seconds[4m]) > 0

      # The sum according to each exporter, also if it was blind or out of reach. A new exporter continues the merged sum.
      - record: month:candidate_seconds
        expr: >-
          (
            sum_over_time(month:growth_seconds[270s])
            + on (namespace, env, environment, team, service, scope) group_left ()
              max by (namespace, env, environment, team, service, scope) (
                month:down_seconds offset 1m == month:down_seconds offset 6m
              )
          )
          or month:growth_seconds + last_over_time(month:candidate_seconds[1d] offset 1s)
          or (
            month:growth_seconds
            + on (namespace, env, environment, team, service, scope) group_left ()
              max by (namespace, env, environment, team, service, scope) (last_over_time(month:down_seconds[1d] offset 1s))
          )

      - record: month:settled_seconds
        expr: >-
          month:down_seconds offset 1m == month:down_seconds offset 6m or last_over_time(month:settled_seconds[1d] offset 1s)

      # All downtime since these rules were loaded. The lowest count applies. If every exporter missed a part of an outage,
      # the highest count applies. A service that is no longer exported remains until the end of the month. An unsettled
      # count from before a restart of Prometheus is ignored, because the settled sum may include it by now. If exporters
      # watch different Pi-holes, the lowest count for each set applies, and the worst set.
      - record: month:down_seconds
        expr: >-
          (
            max by (namespace, env, environment, team, service, scope) (
              min by (namespace, env, environment, team, service, scope, fingerprint) (
                (month:candidate_seconds and month:unsettled_seconds)
                * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint)
                  topk by (namespace, env, environment, team, job, instance, scope) (1, pihole_target_info)
              )
              or max by (namespace, env, environment, team, service, scope, fingerprint) (
                month:candidate_seconds
                * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint)
                  topk by (namespace, env, environment, team, job, instance, scope) (1, pihole_target_info)
              )
              or last_over_time(month:down_seconds{service="dns"}[1d] offset 1s)
            )
            and on (namespace, env, environment, team) (
              count by (namespace, env, environment, team) (
                group by (namespace, env, environment, team, fingerprint) (
                  last_over_time(pihole_target_info{scope="all"}[10m])
                )
              ) > 1
            )
          )
          or (
            month:settled_seconds
            + min by (namespace, env, environment, team, service, scope) (
              month:unsettled_seconds
              and (
                timestamp(month:unsettled_seconds)
                >= on (namespace, env, environment, team, service, scope) group_left ()
                  max by (namespace, env, environment, team, service, scope) (timestamp(month:settled_seconds))
              )
            )
          )
          or max by (namespace, env, environment, team, service, scope) (
            month:candidate_seconds
            or (
              last_over_time(month:down_seconds[1d] offset 1s)
              and on (namespace, env, environment, team, service, scope) month:candidate_seconds
            )
          )
          or (
            last_over_time(month:down_seconds[1d] offset 1s) and on () month() == last_over_time(month:number[1d] offset 1s)
          )
          or (
            0
            * max by (namespace, env, environment, team, service, scope) (
              ha_unavailable_seconds_total{service=~"postgres|postgres_clients|redis",exported_service=""}
              or ha_unavailable_seconds_total{service=~"site|dns",scope="all",exported_service=""}
            )
          )

      # The downtime caused by switchovers, once it is final.
      - record: month:planned_seconds
        expr: >-
          (last_over_time(month:planned_seconds[1d] offset 1s) or 0 * month:down_seconds)
          + (
            (
              (
                (
                  month:down_seconds offset 1m == month:down_seconds offset 6m
                  or last_over_time(month:settled_seconds[1d] offset 1s)
                )
                - last_over_time(month:settled_seconds[1d] offset 1s)
              )
              and on (namespace, env, environment, team, service, scope) (
                max by (namespace, env, environment, team, service, scope) (
                  (
                    ha_failovers_total{kind="switchover",exported_service=""}
                    - min_over_time(ha_failovers_total{kind="switchover",exported_service=""}[20m])
                  )
                  or (
                    ha_failovers_total{exported_kind="switchover",exported_service=""}
                    - min_over_time(ha_failovers_total{exported_kind="switchover",exported_service=""}[20m])
                  )
                ) > 0
              )
              unless on (namespace, env, environment, team, service, scope) (
                max by (namespace, env, environment, team, service, scope) (
                  (
                    ha_failovers_total{kind="failover",exported_service=""}
                    - min_over_time(ha_failovers_total{kind="failover",exported_service=""}[20m])
                  )
                  or (
                    ha_failovers_total{exported_kind="failover",exported_service=""}
                    - min_over_time(ha_failovers_total{exported_kind="failover",exported_service=""}[20m])
                  )
                ) > 0
              )
            )
            or 0 * month:down_seconds
          )

      # Thresholds: month:step_seconds = 60.
      - record: month:watched_seconds
        expr: >-
          (last_over_time(month:watched_seconds[1d] offset 1s) or 0 * month:down_seconds)
          + (
            (
              (
                max by (namespace, env, environment, team, service, scope) (
                  (
                    ha_service_up{service=~"postgres|postgres_clients|redis",exported_service=""}
                    or ha_service_up{service=~"site|dns",scope="all",exported_service=""}
                  )
                  and present_over_time(ha_service_up[89s])
                ) * 0
              ) + 60
            )
            or 0 * month:down_seconds
          )

      - record: month:total_seconds
        expr: >-
          label_replace(month:down_seconds - month:planned_seconds, "is", "down", "", "")
          or label_replace(month:planned_seconds, "is", "planned", "", "")
          or label_replace(month:watched_seconds, "is", "watched", "", "")

      # The totals at the beginning of this month.
      - record: month:start_seconds
        expr: >-
          (
            last_over_time(month:total_seconds[1d] offset 1s)
            unless on () month() == last_over_time(month:number[1d] offset 1s)
          )
          or last_over_time(month:start_seconds[1d] offset 1s)
          or 0 * month:total_seconds

      # What dashboards and sentinelctl show. Earlier versions of these rules recorded sums without the kept labels. For the
      # rest of that month, such a sum is added to the labelled sums of the same service.
      - record: month:seconds
        expr: >-
          (
            (
              clamp_min(month:total_seconds - month:start_seconds, 0)
              unless month:total_seconds{namespace="",env="",environment="",team=""}
            )
            + on (service, scope, is) group_left () max by (service, scope, is) (
              clamp_min(
                month:total_seconds{namespace="",env="",environment="",team=""}
                - month:start_seconds{namespace="",env="",environment="",team=""},
                0
              )
              unless on (service, scope)
                last_over_time(month:counted_seconds{namespace="",env="",environment="",team=""}[1d])
            )
          )
          or (
            clamp_min(month:total_seconds - month:start_seconds, 0)
            unless (
              clamp_min(
                month:total_seconds{namespace="",env="",environment="",team=""}
                - month:start_seconds{namespace="",env="",environment="",team=""},
                0
              )
              unless on (service, scope)
                last_over_time(month:counted_seconds{namespace="",env="",environment="",team=""}[1d])
              and on (service, scope) (
                clamp_min(month:total_seconds - month:start_seconds, 0)
                unless month:total_seconds{namespace="",env="",environment="",team=""}
              )
            )
          )

      # How long each service may still be down in this month. Thresholds: month:target_ratio = 0.999.
      - record: month:budget_seconds
        expr: >-
          scalar(days_in_month() * 86400 * (1 - 0.999))
          - max by (namespace, env, environment, team, service, scope) (month:seconds{is="down"})

      # The time until the end of the month.
      - record: month:rest_seconds
        expr: "(days_in_month() - day_of_month() + 1) * 86400 - time() % 86400"

      # Both the last three days and the last six hours must be too bad. A single short outage then raises no alert, and the
      # alert ends soon after recovery.
      - alert: MonthBudgetBurning
        expr: >-
          clamp_min(month:budget_seconds, 0)
          and (
            (
              sum by (namespace, env, environment, team, service, scope) (
                (
                  month:total_seconds{is="down"}
                  - (last_over_time(month:total_seconds{is="down"}[1d] offset 3d) or 0 * month:total_seconds{is="down"})
                ) > 0
              ) / 259200
              * scalar(month:rest_seconds)
            )
            > month:budget_seconds
          )
          and (
            (
              sum by (namespace, env, environment, team, service, scope) (
                (
                  month:total_seconds{is="down"}
                  - (last_over_time(month:total_seconds{is="down"}[1d] offset 6h) or 0 * month:total_seconds{is="down"})
                ) > 0
              ) / 21600
              * scalar(month:rest_seconds)
            )
            > month:budget_seconds
          )
          unless on (namespace, env, environment, team, service, scope) (
            label_replace(
              label_join(ALERTS{alertname="RedisLostWithSite"}, "scope", "", "master_name"),
              "service", "redis", "", ""
            )
            unless on (namespace, env, environment, team, service, scope)
              ALERTS{alertname="MonthBudgetBurning",alertstate="firing"}
          )
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: >-
            {{ if ne $labels.scope "all" }}{{ $labels.service }} {{ $labels.scope }}{{ else if eq $labels.service "dns"
            }}DNS{{ else }}The public name{{ end }}: this month's remaining downtime budget of {{ $value | humanizeDuration
            }} will not last
          description: >-
            At the rate of the last three days, the service will miss its availability target for this month. The dashboard
            and `sentinelctl month` list the outages. Fix the recurring failure before you make other risky changes.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/MonthBudgetBurning.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ if match "postgres|redis" $labels.service }}?var-scope={{ $labels.scope }}{{ end }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: month-3
    interval: 1m
    rules:
      # Until when the recent downtime of each check has been counted. A target is down only while every exporter that knows
      # its result says so. An exporter shows downtime within ten minutes. Anything older has been counted, or another
      # exporter has overruled it.
      - record: month:check_counted_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, scope) (
            min by (namespace, env, environment, team, scope, fingerprint) (
              (
                site_target_info{check!=""}
                * on (namespace, env, environment, team, job, instance, scope) group_left ()
                  max by (namespace, env, environment, team, job, instance, scope) (
                    (
                      (
                        (
                          ha_open_outage_start_timestamp_seconds{exported_service=~"|site_check"}
                          + ha_open_outage_seconds{exported_service=~"|site_check"}
                        )
                        or ha_last_outage_end_timestamp_seconds{exported_service=~"|site_check"}
                      )
                      - on (namespace, env, environment, team, job, instance) group_left ()
                        max by (namespace, env, environment, team, job, instance) (
                          sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                        )
                    )
                    or (
                      ha_open_outage_start_timestamp_seconds{exported_service=~"|site_check"}
                      + ha_open_outage_seconds{exported_service=~"|site_check"}
                    )
                    or ha_last_outage_end_timestamp_seconds{exported_service=~"|site_check"}
                    or 0 * site_target_info
                  )
              )
              and on (namespace, env, environment, team, job, instance, target_site, check) (
                site_check_up and present_over_time(site_check_up[89s])
              )
            )
          )
          > on (namespace, env, environment, team) group_left () (
            last_over_time(month:check_timestamp_seconds[1d] offset 1s) - 600
          )

      # The downtime and the monitored time of each check in this month. An old month's sum ends with a 0, so that it is not
      # read again. Time in which several targets of one name were down counts once. A target is down only while every
      # exporter that knows its result says so. An exporter shows downtime within ten minutes. Anything older has been
      # counted, or another exporter has overruled it. Thresholds: month:step_seconds = 60.
      - record: month:check_seconds
        expr: >-
          sum by (namespace, env, environment, team, scope, is) (
            (
              (last_over_time(month:check_seconds[1d] offset 1s) > 0)
              * on (namespace, env, environment, team) group_left () (
                month(last_over_time(month:check_timestamp_seconds[1d] offset 1s)) == bool scalar(month())
              )
            )
            or label_replace(
              label_replace(
                max by (namespace, env, environment, team, scope) (
                  min by (namespace, env, environment, team, scope, fingerprint) (
                    (
                      site_target_info{check!=""}
                      * on (namespace, env, environment, team, job, instance, scope) group_left ()
                        max by (namespace, env, environment, team, job, instance, scope) (
                          (
                            (
                              (
                                ha_open_outage_start_timestamp_seconds{exported_service=~"|site_check"}
                                + ha_open_outage_seconds{exported_service=~"|site_check"}
                              )
                              or ha_last_outage_end_timestamp_seconds{exported_service=~"|site_check"}
                            )
                            - on (namespace, env, environment, team, job, instance) group_left ()
                              max by (namespace, env, environment, team, job, instance) (
                                sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                              )
                          )
                          or (
                            ha_open_outage_start_timestamp_seconds{exported_service=~"|site_check"}
                            + ha_open_outage_seconds{exported_service=~"|site_check"}
                          )
                          or ha_last_outage_end_timestamp_seconds{exported_service=~"|site_check"}
                          or 0 * site_target_info
                        )
                    )
                    and on (namespace, env, environment, team, job, instance, target_site, check) (
                      site_check_up and present_over_time(site_check_up[89s])
                    )
                  )
                  - max by (namespace, env, environment, team, scope, fingerprint) (
                    (
                      site_target_info{check!=""}
                      * on (namespace, env, environment, team, job, instance, scope) group_left ()
                        max by (namespace, env, environment, team, job, instance, scope) (
                          (
                            (
                              ha_open_outage_start_timestamp_seconds{exported_service=~"|site_check"}
                              or ha_last_outage_start_timestamp_seconds{exported_service=~"|site_check"}
                            )
                            - on (namespace, env, environment, team, job, instance) group_left ()
                              max by (namespace, env, environment, team, job, instance) (
                                sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                              )
                          )
                          or ha_open_outage_start_timestamp_seconds{exported_service=~"|site_check"}
                          or ha_last_outage_start_timestamp_seconds{exported_service=~"|site_check"}
                        )
                    )
                    or label_replace(
                      site_target_info
                      * on (namespace, env, environment, team, scope) group_left ()
                        max_over_time(month:check_counted_timestamp_seconds[1d] offset 1s),
                      "is", "counted", "", ""
                    )
                    or label_replace(
                      site_target_info
                      * on (namespace, env, environment, team) group_left () (
                        last_over_time(month:check_timestamp_seconds[1d] offset 1s) - 600
                      ),
                      "is", "old", "", ""
                    )
                  )
                ) > 0,
                "is", "down", "", ""
              )
              or label_replace(
                60
                * group by (namespace, env, environment, team, scope) (
                  label_join(
                    site_check_up{check!~"public|provider"} and present_over_time(site_check_up[89s]),
                    "scope", "/", "target_site", "check"
                  )
                ),
                "is", "watched", "", ""
              ),
              "part", "new", "", ""
            )
          )

      - record: month:check_timestamp_seconds
        expr: time() + 0 * group by (namespace, env, environment, team) (month:check_seconds)
