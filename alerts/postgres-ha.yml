# Alerts on PostgreSQL clusters. Load this file only if you run postgres-ha-exporter: without it, PostgresNoExporter fires.
# README.md explains the conventions, and runbooks/ALERT.md what to do.
#
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
groups:
  - name: postgres-ha
    interval: 5s
    rules:
      # The time that an automatic failover needs: the configured failover_time, or the time for Patroni's lock to expire and
      # its loop to notice. It is 0 without either, and never longer than the RTO. The threshold
      # postgres:promotion_margin_seconds (15 s) is added, so raise that if a single server may be down for longer.
      # Thresholds: postgres:promotion_margin_seconds = 15.
      - record: postgres:promotion_patience_seconds
        expr: >-
          min by (namespace, env, environment, team, scope) (
            max by (namespace, env, environment, team, scope) (
              label_join(
                postgres_ha_failover_time_seconds
                or on (namespace, env, environment, team, pg_cluster) (
                  postgres_ha_patroni_ttl_seconds + postgres_ha_patroni_loop_wait_seconds
                ),
                "scope", "", "pg_cluster"
              )
            )
            or (
              0
              * max by (namespace, env, environment, team, scope) (
                ha_rto_objective_seconds{service="postgres",exported_service=""}
              )
            )
            or ha_rto_objective_seconds{service="postgres",exported_service=""}
          ) + 15

      # The time at which the RTO runs out after a clean shutdown of the leader. A restart, reboot or upgrade may take that
      # long. Every exporter that reports the outage was restarted around its beginning, and may have missed a shutdown.
      # Thresholds: postgres:exporter_start_seconds = 5.
      - record: postgres:planned_outage
        expr: >-
          (
            time()
            + (
              (
                max by (namespace, env, environment, team, scope) (
                  ha_rto_objective_seconds{service="postgres",exported_service=""}
                )
                - max by (namespace, env, environment, team, scope) (
                  ha_open_outage_seconds{service="postgres",exported_service=""}
                  and present_over_time(ha_open_outage_seconds[89s])
                )
              ) >= 0
            )
          )
          and on (namespace, env, environment, team, scope) (
            ha_cause_info{cause="shut_down",exported_service=""}
            or last_over_time(ha_cause_info{cause="shut_down",exported_service=""}[45s])
            or (
              ha_open_outage_seconds{service="postgres",exported_service=""}
              and on (namespace, env, environment, team, job, instance) changes(sentinel_exporter_start_time_seconds[5m]) > 0
              unless on (namespace, env, environment, team, scope) (
                ha_open_outage_seconds{service="postgres",exported_service=""} + 5
                < on (namespace, env, environment, team, job, instance) group_left ()
                  max by (namespace, env, environment, team, job, instance) (
                    sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds
                  )
              )
            )
          )

      # The sites that do not respond and may have the leader. An exporter that has seen no leader since its start, on a site
      # that is down, cannot know whether the other site has been promoted. SiteDown and SiteLinkDown report what it sees.
      # Thresholds: postgres:exporter_start_seconds = 5.
      - record: postgres:silent_leaders
        expr: >-
          group by (namespace, env, environment, team, scope, target_site) (
            label_join(
              ha_cause_info{cause="site_silent",exported_service=""} and present_over_time(ha_cause_info[89s]),
              "target_site", "", "who"
            )
          )
          or group by (namespace, env, environment, team, scope, target_site) (
            label_join(postgres_ha_member_state{state=~"timeout|unreachable"} == 1, "scope", "", "pg_cluster")
            and on (namespace, env, environment, team, job, instance, scope) (
              ha_open_outage_seconds{service="postgres",exported_service=""} + 5
              >= on (namespace, env, environment, team, job, instance) group_left ()
                max by (namespace, env, environment, team, job, instance) (
                  sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds
                )
            )
            and on (namespace, env, environment, team) (
              label_join(site_observer_info, "scope", "", "target_site")
              and on (namespace, env, environment, team, job, instance, scope) ha_service_up{exported_service=""} == 0
            )
          )

      # Whether each site serves its users, according to site-probe.
      - record: postgres:site_up:fresh
        expr: >-
          max by (namespace, env, environment, team, target_site) (
            label_join(
              ha_service_up{service="site",scope!="all",exported_service=""} and present_over_time(ha_service_up[89s]),
              "target_site", "", "scope"
            )
            unless on (namespace, env, environment, team, job, instance, target_site) site_observer_info
          )
          or max by (namespace, env, environment, team, target_site) (
            label_join(
              ha_service_up{service="site",scope!="all",exported_service=""} and present_over_time(ha_service_up[89s]),
              "target_site", "", "scope"
            )
          )

      - record: postgres:unreached_sites
        expr: >-
          (
            (
              group by (namespace, env, environment, team, target_site) (
                site_check_failure_info{check!~"public|provider",reason=~"connect_timeout|unreachable"}
                or (
                  site_check_failure_info{check!~"public|provider",reason=~"connect_.*|unreachable|no_reply"}
                  and on (namespace, env, environment, team, target_site) last_over_time(site_observer_info[1d])
                )
              )
              and on (namespace, env, environment, team, target_site) (
                postgres_ha_member_up or redis_sentinel_node_site_info
              )
              unless on (namespace, env, environment, team, target_site) (
                (
                  site_check_failure_info{check!~"public|provider",reason!~"connect_.*|unreachable|no_reply"}
                  and present_over_time(site_check_failure_info[89s])
                )
                or (
                  max by (namespace, env, environment, team, job, instance, target_site) (
                    site_check_last_success_timestamp_seconds{check!~"public|provider"}
                    and present_over_time(site_check_last_success_timestamp_seconds[89s])
                  )
                  unless (
                    max by (namespace, env, environment, team, job, instance, target_site) (
                      site_check_last_success_timestamp_seconds{check!~"public|provider"} - 15
                    )
                    <= max by (namespace, env, environment, team, job, instance, target_site) (
                      site_check_last_success_timestamp_seconds{check!~"public|provider"}
                      and on (namespace, env, environment, team, job, instance, target_site, check)
                        site_check_failure_info{check!~"public|provider",reason=~"connect_.*|unreachable|no_reply"}
                    )
                  )
                )
              )
            )
            or (
              group by (namespace, env, environment, team, target_site) (
                postgres_ha_member_state{state=~"timeout|unreachable"} == 1
              )
              and on (namespace, env, environment, team, target_site) label_join(
                ha_cause_info{cause="site_silent",exported_service=""} and present_over_time(ha_cause_info[89s]),
                "target_site", "", "who"
              )
              unless on (namespace, env, environment, team, target_site) site_check_up{check!~"public|provider"}
            )
          )
          unless on (namespace, env, environment, team, target_site) (
            (
              (
                postgres_ha_member_state{state=~"primary|read_only|standby"}
                and present_over_time(postgres_ha_member_state[89s])
              ) == 1
            )
            or (postgres_ha_etcd_up and present_over_time(postgres_ha_etcd_up[89s])) == 1
            or (
              redis_sentinel_node_site_info
              and on (namespace, env, environment, team, master_name, node) (
                (redis_sentinel_node_up and present_over_time(redis_sentinel_node_up[89s])) == 1
              )
            )
            or (site_observer_info and present_over_time(site_observer_info[89s]))
          )

      # The services that cannot be reached from here while their site still serves its users. SiteLinkDown pages for them.
      # If it does not, the outage pages after all. Thresholds: postgres:unseen_outage_seconds = 65,
      # postgres:link_alert_seconds = 180, postgres:link_check_seconds = 45.
      - record: postgres:behind_link
        expr: >-
          (
            time()
            * group by (namespace, env, environment, team, scope) (
              (
                (
                  postgres:silent_leaders
                  and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLinkDown"}
                  unless on (namespace, env, environment, team, target_site) (
                    (postgres:site_up:fresh and present_over_time(postgres:site_up:fresh[89s])) == 0
                  )
                )
                or (
                  (
                    (
                      postgres:silent_leaders
                      and on (namespace, env, environment, team, scope) (
                        min by (namespace, env, environment, team, scope) (
                          (
                            ha_open_outage_seconds{service="postgres",exported_service=""}
                            - (min_over_time(ha_open_outage_seconds{service="postgres",exported_service=""}[5m]) > 65)
                          )
                          or ha_open_outage_seconds{service="postgres",exported_service=""}
                        ) <= 180
                      )
                      and on (namespace, env, environment, team, target_site) (
                        (postgres:unreached_sites and present_over_time(postgres:unreached_sites[89s]))
                        or (
                          (
                            (
                              site_check_failures_total{check!~"public|provider",reason=~"connect_timeout|unreachable"}
                              unless (
                                site_check_failures_total{check!~"public|provider",reason=~"connect_timeout|unreachable"}
                                == site_check_failures_total offset 1m
                              )
                              unless on (namespace, env, environment, team, job, instance, target_site, check)
                                site_check_failure_info
                            )
                            or (
                              last_over_time(postgres:unreached_sites[1m])
                              and on (namespace, env, environment, team, target_site) (
                                (
                                  (
                                    postgres_ha_member_state{state=~"primary|read_only|standby"}
                                    and present_over_time(postgres_ha_member_state[89s])
                                  ) == 1
                                )
                                or (postgres_ha_etcd_up and present_over_time(postgres_ha_etcd_up[89s])) == 1
                                or (
                                  redis_sentinel_node_site_info
                                  and on (namespace, env, environment, team, master_name, node) (
                                    (redis_sentinel_node_up and present_over_time(redis_sentinel_node_up[89s])) == 1
                                  )
                                )
                                or (site_observer_info and present_over_time(site_observer_info[89s]))
                              )
                            )
                          )
                          unless on (namespace, env, environment, team, target_site) (
                            min_over_time(postgres:site_up:fresh[3m]) == 0
                          )
                        )
                      )
                    )
                    or (
                      postgres:silent_leaders
                      and on (namespace, env, environment, team, scope) (
                        min by (namespace, env, environment, team, scope) (
                          ha_open_outage_seconds{service="postgres",exported_service=""}
                        ) <= 45
                      )
                      and on (namespace, env, environment, team, target_site) (
                        (
                          postgres_ha_member_state{state=~"timeout|unreachable"} == 1
                          and on (namespace, env, environment, team, target_site) label_join(
                            ha_cause_info{cause="site_silent",exported_service=""} and present_over_time(ha_cause_info[89s]),
                            "target_site", "", "who"
                          )
                          unless on (namespace, env, environment, team, target_site) site_check_up{check!~"public|provider"}
                        )
                        or (
                          (
                            (
                              (postgres:silent_leaders and present_over_time(postgres:silent_leaders[89s]))
                              * on (namespace, env, environment, team, scope) group_left ()
                                max by (namespace, env, environment, team, scope) (
                                  (
                                    ha_open_outage_start_timestamp_seconds{service="postgres",exported_service=""}
                                    - on (namespace, env, environment, team, job, instance) group_left ()
                                      max by (namespace, env, environment, team, job, instance) (
                                        sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                                      )
                                  )
                                  or ha_open_outage_start_timestamp_seconds{service="postgres",exported_service=""}
                                )
                            )
                            >= on (namespace, env, environment, team, target_site) group_left ()
                              max by (namespace, env, environment, team, target_site) (
                                (
                                  (
                                    site_check_last_success_timestamp_seconds{check!~"public|provider"}
                                    - on (namespace, env, environment, team, job, instance) group_left ()
                                      max by (namespace, env, environment, team, job, instance) (
                                        sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                                      )
                                  )
                                  or site_check_last_success_timestamp_seconds{check!~"public|provider"}
                                ) - 2
                              )
                          )
                          unless on (namespace, env, environment, team, target_site)
                            site_check_failure_info{check!~"public|provider",reason!~"connect_.*|unreachable|no_reply|tls_timeout|no_answer|slow_.*"}
                        )
                      )
                    )
                  )
                  and on (namespace, env, environment, team, target_site) (
                    (postgres:site_up:fresh and present_over_time(postgres:site_up:fresh[89s])) == 1
                  )
                )
              )
              and present_over_time(postgres:silent_leaders[89s])
            )
          )
          or (
            last_over_time(postgres:behind_link[1m]) > time() - 45
            and on (namespace, env, environment, team, scope) (
              label_join(postgres_ha_member_up, "scope", "", "pg_cluster")
              and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLinkDown"}
            )
          )

      # The outage is part of that of a site, or may end in a moment. If the service's site no longer responds, the page
      # waits for SiteDown, so that a short break does not wake you. No second page follows one that came with SiteDown, or
      # with SitesDown for all of the service's sites. If a host has just returned, its servers get 55 s to start. An outage
      # that began while this Prometheus could not see it. The host has just returned, and its servers get 55 s to start.
      # Thresholds: postgres:unseen_outage_seconds = 65.
      - record: postgres:page_awaited
        expr: >-
          group by (namespace, env, environment, team, scope) (
            (
              label_join(
                max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_member_up) == 0,
                "scope", "", "pg_cluster"
              )
              and on (namespace, env, environment, team, target_site) (
                (postgres:site_up:fresh and present_over_time(postgres:site_up:fresh[89s])) == 0
              )
              unless on (namespace, env, environment, team, target_site) (
                label_join(
                  min by (namespace, env, environment, team, scope) (
                    ha_open_outage_seconds{service="site",exported_service=""} offset 10s
                  )
                  > on (namespace, env, environment, team) group_left ()
                    max by (namespace, env, environment, team) (site_down_objective_seconds),
                  "target_site", "", "scope"
                )
                or (
                  site_http_status_code{check="public"} unless site_check_up == 1
                  unless on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLost"}
                )
              )
            )
            or (
              (
                count by (namespace, env, environment, team, scope) (
                  label_join(postgres_ha_member_up, "scope", "", "pg_cluster")
                  and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLost"}
                )
                == count by (namespace, env, environment, team, scope) (
                  label_join(postgres_ha_member_up, "scope", "", "pg_cluster")
                )
              )
              and on (namespace, env, environment, team, scope) (
                abs(
                  time() - ha_open_outage_seconds{service="postgres",exported_service=""}
                  - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                    time() - last_over_time(ha_open_outage_seconds{service="site",exported_service=""}[3m])
                    and on (namespace, env, environment, team) ALERTS{alertname="SitesDown",alertstate="firing"}
                  )
                ) < 240
              )
            )
            or (
              min_over_time(ha_open_outage_seconds{service="postgres",exported_service=""}[90s]) > 65
              unless ha_open_outage_seconds{exported_service=""} offset 55s > 65
            )
            or ALERTS{alertname="PostgresPromoteByHand",target_site!="",alertstate="firing"}
          )

      # There is no automatic failover to wait for. The service is down if no exporter sees it up. The value is the shortest
      # outage that one of them reports. SiteDown fires for a site that is still down, and on which no member is up. A clean
      # shutdown is then no reason to wait. Thresholds: postgres:promotion_margin_seconds = 15.
      - alert: PostgresPromoteByHand
        expr: >-
          (
            (
              min by (namespace, env, environment, team, service, scope) (
                ha_open_outage_seconds{service="postgres",exported_service=""}
                and present_over_time(ha_open_outage_seconds[89s])
              )
              and (
                max by (namespace, env, environment, team, service, scope) (
                  ha_service_up{service="postgres",exported_service=""} and present_over_time(ha_service_up[89s])
                ) == 0
              )
            ) > 15
          )
          and on (namespace, env, environment, team, scope) ha_cause_info{cause="only_by_hand",exported_service=""}
          unless on (namespace, env, environment, team, scope) (
            ha_cause_info{cause=~"about_to_take_over|not_taken_over",exported_service=""}
            or (
              (postgres:planned_outage and present_over_time(postgres:planned_outage[89s])) >= time()
              unless on (namespace, env, environment, team, scope) (
                label_join(
                  max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_member_up) == 0,
                  "scope", "", "pg_cluster"
                )
                and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteDown"} offset 10s
                and on (namespace, env, environment, team, target_site) (
                  (postgres:site_up:fresh and present_over_time(postgres:site_up:fresh[89s])) == 0
                )
              )
            )
            or (
              (
                (postgres:behind_link and present_over_time(postgres:behind_link[89s]))
                or (postgres:page_awaited and present_over_time(postgres:page_awaited[89s]))
              )
              unless on (namespace, env, environment, team, scope)
                ALERTS{alertname="PostgresPromoteByHand",alertstate="firing",target_site=""}
            )
          )
        keep_firing_for: 150s
        labels:
          severity: critical
          priority: P0
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: {{ with printf
            "ha_cause_info{service='postgres',cause='site_silent',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            unless on (who)
            label_replace(ha_service_up{service='site',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} == 0,
            'who', '$1', 'scope', '(.+)')" $labels.scope $labels.namespace $labels.env $labels.environment $labels.team
            $labels.namespace $labels.env $labels.environment $labels.team | query }}site {{ first . | label "who" }} or the
            link to it is down; check by another path that its leader is off before you promote{{ range printf "topk(1,
            ha_cause_info{service='postgres',cause='only_by_hand',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} {{ .Labels.who }}{{ end
            }}{{ else }}writes fail and there is no automatic failover{{ range printf "topk(1,
            ha_cause_info{service='postgres',cause='only_by_hand',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }}; promote {{ .Labels.who
            }} once the old leader is off, which loses all writes that have not reached it{{ end }}{{ end }}
          description: >-
            Only a manual failover can help. A leader that does not respond may still accept writes, so first confirm at its
            console or its provider that it is off and stays off. Then promote the other site as the runbook describes.{{
            with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/PostgresPromoteByHand.md{{
            end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresPromoteByHand.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A failover or a planned restart that ends in time needs no operator. A leader behind a broken link may still serve
      # its users. The service is down if no exporter sees it up. The value is the shortest outage that one of them reports.
      - alert: PostgresNoLeader
        expr: >-
          (
            (
              min by (namespace, env, environment, team, service, scope) (
                ha_open_outage_seconds{service="postgres",exported_service=""}
                and present_over_time(ha_open_outage_seconds[89s])
              )
              and (
                max by (namespace, env, environment, team, service, scope) (
                  ha_service_up{service="postgres",exported_service=""} and present_over_time(ha_service_up[89s])
                ) == 0
              )
            )
            > on (namespace, env, environment, team, scope) group_left () (
              postgres:promotion_patience_seconds and present_over_time(postgres:promotion_patience_seconds[89s])
            )
          )
          unless on (namespace, env, environment, team, scope) (
            (postgres:planned_outage and present_over_time(postgres:planned_outage[89s])) >= time()
            or (
              (
                ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"}
                or (postgres:behind_link and present_over_time(postgres:behind_link[89s]))
                or (postgres:page_awaited and present_over_time(postgres:page_awaited[89s]))
              )
              unless on (namespace, env, environment, team, scope)
                ALERTS{alertname="PostgresNoLeader",alertstate="firing",target_site=""}
            )
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: no writable member for {{ $value | humanizeDuration }}{{ range printf "topk(1,
            postgres_ha_lock_blocker_pid{pg_cluster=%q,namespace=%q,env=%q,environment=%q,team=%q}) and on ()
            ha_cause_info{scope=%q,cause='lock_queue',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.scope $labels.namespace
            $labels.env $labels.environment $labels.team | query }}; {{ if .Value }}pid {{ printf "%.0f" .Value }} of {{
            .Labels.application }}, {{ .Labels.state }}, {{ else }}a prepared transaction {{ end }}holds a lock{{ range
            printf
            "max(postgres_ha_lock_blocker_transaction_seconds{pg_cluster=%q,member=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            .Labels.pg_cluster .Labels.member $labels.namespace $labels.env $labels.environment $labels.team | query }} ({{
            .Value | humanizeDuration }} old){{ end }}{{ else }}{{ with printf "group by (cause, who, is)
            (ha_cause_info{service='postgres',scope=%q,cause=~'commits|disk_full|etcd_(silent|stuck|without_majority)|new_sessions|read_only|shut_down|site_silent|synchronous_standby|transaction_ids',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'denied|failing|full|limited|refused|silent|starting|unreachable',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'.+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.scope $labels.namespace
            $labels.env $labels.environment $labels.team $labels.scope $labels.namespace $labels.env $labels.environment
            $labels.team | query | sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ .
            }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end }}{{ end }}
          description: >-
            All writes fail, and the time that is allowed for a recovery has passed{{ range printf "group by (cause, who, is)
            (ha_cause_info{service='postgres',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{
            with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. Fix the cause that the summary names. Without
            one, read PostgreSQL's log.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PostgresNoLeader.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresNoLeader.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Each further write on the second leader will be lost. Once only one is left, PostgresSplitBrainOver is a ticket. The
      # counter also shows a split brain that ended between two scrapes. The rule subtracts instead of using increase(),
      # which extrapolates 7 s to 9 s at one scrape a minute. The counters of an exporter that has just started began at 0,
      # so their first sample is new, too. Every member reports its role, and at most one accepts writes. A member that does
      # not respond may still accept writes. Thresholds: postgres:split_brain_window_seconds = 300,
      # postgres:freshness_seconds = 90.
      - alert: PostgresSplitBrain
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            (
              (
                ha_split_brain_seconds_total{service="postgres",exported_service=""}
                - min_over_time(ha_split_brain_seconds_total{service="postgres",exported_service=""}[5m])
              ) > 0
            )
            or (
              ha_split_brain_seconds_total{service="postgres",exported_service=""} > 0
              and on (namespace, env, environment, team, job, instance) (
                sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds < 300
              )
            )
            or (
              ha_split_brain{service="postgres",exported_service=""} == 1
              and time() - timestamp(ha_split_brain{service="postgres",exported_service=""}) < 90
            )
          )
          unless on (namespace, env, environment, team, scope) label_join(
            (
              max by (namespace, env, environment, team, pg_cluster) (
                postgres_ha_writable_members and present_over_time(postgres_ha_writable_members[89s])
              ) <= 1
            )
            unless (
              max by (namespace, env, environment, team, pg_cluster) (
                postgres_ha_member_state{state!~"primary|read_only|standby|refused|starting"}
              ) == 1
            ),
            "scope", "", "pg_cluster"
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: two members accepted writes at the same time, for at least {{ $value | humanizeDuration }}
            of the last five minutes
          description: >-
            SQL polls prove it: one member accepted writes, then the other, then the first again, in the same cluster{{ range
            printf "group by (cause, who, is)
            (ha_cause_info{service='postgres',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{
            with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. Their histories have diverged, and the commits of
            one side will be lost. The runbook explains which side to fence, and how to save its data.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/PostgresSplitBrain.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresSplitBrain.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Routes that fail although the leader is up. Only an exporter that reaches the leader can distinguish a broken route
      # from its own network. HAProxy also needs a moment after the leader has returned. Thresholds:
      # postgres:route_patience_seconds = 30.
      - record: postgres:routes_at_fault
        expr: >-
          group by (namespace, env, environment, team, service, scope) (
            ha_service_up{service=~"postgres_r.",exported_service=""} == 0
            and on (namespace, env, environment, team, job, instance, scope) (
              ha_service_up{service="postgres",exported_service=""} == 1
            )
            unless on (namespace, env, environment, team, job, instance, scope) (
              (
                timestamp(ha_last_outage_end_timestamp_seconds{service="postgres",exported_service=""})
                - (
                  (
                    ha_last_outage_end_timestamp_seconds{service="postgres",exported_service=""}
                    - on (namespace, env, environment, team, job, instance) group_left ()
                      max by (namespace, env, environment, team, job, instance) (
                        sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                      )
                  )
                  or ha_last_outage_end_timestamp_seconds{service="postgres",exported_service=""}
                )
              ) <= 30
            )
          )

      # How long the write port has led to a read-only member. A port that has mostly failed in another way is down, even if
      # it led to a standby for a moment.
      - record: postgres:write_route_wrong_role_seconds:increase3m
        expr: >-
          label_join(
            max by (namespace, env, environment, team, pg_cluster) (
              increase(postgres_ha_route_state_seconds_total{route="rw",session="fresh",state="wrong_role"}[3m])
              >= ignoring (state) (
                sum without (state) (
                  increase(
                    postgres_ha_route_state_seconds_total{route="rw",session="fresh",state=~"refused|timeout|other"}[3m]
                  )
                )
                or 0 * sum without (state) (postgres_ha_route_state_seconds_total{route="rw",session="fresh"})
              )
            ),
            "scope", "", "pg_cluster"
          ) > 0

      # A port that alternates between the leader and a standby has several outages, each too short for an alert. They add up
      # if the leader had none. The lowest sum of all exporters counts. Thresholds: postgres:repeated_route_outages = 2.
      - record: postgres:write_route_flapping_seconds:increase3m
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            (
              (
                ha_unavailable_seconds_total{service="postgres_rw",exported_service=""}
                - min_over_time(ha_unavailable_seconds_total{service="postgres_rw",exported_service=""}[3m])
              )
              * (
                (
                  ha_outages_total{exported_service=""}
                  - min_over_time(ha_outages_total{service="postgres_rw",exported_service=""}[3m])
                ) >= bool 2
              )
            )
            and on (namespace, env, environment, team, job, instance, scope) (
              ha_service_up{service="postgres",exported_service=""} == 1
            )
            and on (namespace, env, environment, team, job, instance, scope) (
              changes(ha_unavailable_seconds_total{service="postgres",exported_service=""}[3m]) == 0
            )
          )

      # Clients cannot write, and no failover will help, because the leader is healthy. The service is down if no exporter
      # sees it up. The value is the shortest outage that one of them reports. Thresholds: postgres:route_patience_seconds =
      # 30.
      - alert: PostgresWriteRouteDown
        expr: >-
          (
            (
              min by (namespace, env, environment, team, service, scope) (
                ha_open_outage_seconds{service="postgres_rw",exported_service=""}
                and present_over_time(ha_open_outage_seconds[89s])
              )
              and (
                max by (namespace, env, environment, team, service, scope) (
                  ha_service_up{service="postgres_rw",exported_service=""} and present_over_time(ha_service_up[89s])
                ) == 0
              )
              and (postgres:routes_at_fault{service="postgres_rw"} and present_over_time(postgres:routes_at_fault[89s]))
            ) > 30
          )
          unless on (namespace, env, environment, team, scope) (
            (
              postgres:write_route_wrong_role_seconds:increase3m
              and present_over_time(postgres:write_route_wrong_role_seconds:increase3m[89s])
            )
            or (
              (
                abs(
                  time()
                  - min by (namespace, env, environment, team, scope) (
                    ha_open_outage_seconds{service="postgres_rw",exported_service=""}
                  )
                  - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                    min_over_time(ALERTS_FOR_STATE{alertname="SiteFailoverAwaited"}[10m])
                    and ignoring (alertstate) ALERTS{alertname="SiteFailoverAwaited",alertstate="firing"}
                  )
                ) < 240
              )
              unless on (namespace, env, environment, team, scope)
                ALERTS{alertname="PostgresWriteRouteDown",alertstate="firing",target_site=""}
            )
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: clients have been unable to reach the leader for {{ $value | humanizeDuration }}{{ with
            printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresWriteRoute.+',cause!='write_port_astray',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'pooler_unreadable',cause!='write_port_astray',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.scope $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "who" | sortByLabel "cause" }}{{ with first .
            }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            A member accepts writes, but new sessions through the write port fail. The database is up, and the route to it is
            down. Check the proxy or pooler at that port.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label
            "runbooks" }}runbooks/PostgresWriteRouteDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresWriteRouteDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Clients can connect, so their health checks pass, but their writes fail. The service is down if no exporter sees it
      # up. The value is the shortest outage that one of them reports. Thresholds: postgres:route_patience_seconds = 30,
      # postgres:blocked_clients_seconds = 60.
      - alert: PostgresWriteRouteReadOnly
        expr: >-
          (
            (
              (
                min by (namespace, env, environment, team, service, scope) (
                  ha_open_outage_seconds{service="postgres_rw",exported_service=""}
                  and present_over_time(ha_open_outage_seconds[89s])
                )
                and (
                  max by (namespace, env, environment, team, service, scope) (
                    ha_service_up{service="postgres_rw",exported_service=""} and present_over_time(ha_service_up[89s])
                  ) == 0
                )
                and (postgres:routes_at_fault{service="postgres_rw"} and present_over_time(postgres:routes_at_fault[89s]))
              ) > 30
            )
            or (
              (
                postgres:write_route_flapping_seconds:increase3m
                and present_over_time(postgres:write_route_flapping_seconds:increase3m[89s])
              )
              >= on (namespace, env, environment, team, scope) group_left () (
                60
                * (
                  (
                    group by (namespace, env, environment, team, scope) (
                      ALERTS{alertname="PostgresWriteRouteReadOnly",alertstate="firing"}
                    ) / 2
                  )
                  or group by (namespace, env, environment, team, scope) (ha_outages_total{exported_service=""})
                )
              )
            )
          )
          and on (namespace, env, environment, team, scope) (
            postgres:write_route_wrong_role_seconds:increase3m
            and present_over_time(postgres:write_route_wrong_role_seconds:increase3m[89s])
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: "{{ $labels.scope }}: the write port has led to a read-only member for {{ $value | humanizeDuration }}"
          description: >-
            A member accepts writes, but new sessions through the write port reach one that does not: clients get "read-only
            transaction". A few seconds of this are normal after a change of leader; this has lasted longer. Compare the
            server to which that port leads with the leader on the status page.{{ with query "sentinel:links{runbooks!=''}"
            }} {{ first . | label "runbooks" }}runbooks/PostgresWriteRouteReadOnly.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresWriteRouteReadOnly.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The lowest share of downtime if all exporters have just seen a failure, or else 0. One exporter may have a broken
      # network. Thresholds: postgres:recent_failure_seconds = 75.
      - record: postgres:failing_again
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            (ha_downtime_ratio{service=~"postgres.*",exported_service=""} and present_over_time(ha_downtime_ratio[89s]))
            * (ha_since_last_failure_seconds{exported_service=""} < bool 75 or 0 * ha_downtime_ratio{exported_service=""})
          )

      # Each outage may be too short for its own alert, but together they do as much harm as a long one. Thresholds:
      # postgres:often_down_ratio = 0.12.
      - alert: PostgresOftenDown
        expr: >-
          label_join(
            max by (namespace, env, environment, team, scope) (
              min by (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"postgres.*",exported_service=""} and present_over_time(ha_downtime_ratio[89s])
                and on (namespace, env, environment, team, job, instance, service, scope)
                  ha_cause_level_info{cause_alert="PostgresOftenDown",exported_service=""}
              )
              and on (namespace, env, environment, team, scope) (
                (postgres:failing_again and present_over_time(postgres:failing_again[89s])) > 0.12
                or ALERTS{alertname="PostgresOftenDown",component="postgres"}
              )
            ),
            "pg_cluster", "", "scope"
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly|ClientsBlocked)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresOftenDown",alertstate="firing",target_site=""}
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: postgres
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: down for {{ $value | humanizePercentage }} of the time{{ with printf "group by (cause, who,
            is)
            (ha_cause_level_info{service=~'postgres.*',scope=%q,cause_alert='PostgresOftenDown',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
            page lists them, with their causes where they are known.{{ with query "sentinel:links{runbooks!=''}" }} {{ first
            . | label "runbooks" }}runbooks/PostgresOftenDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresOftenDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The other alerts on outages mean that the exporter's own requests fail. Here they succeed. Thresholds:
      # postgres:blocked_clients_seconds = 60.
      - alert: PostgresClientsBlocked
        expr: >-
          (
            max by (namespace, env, environment, team, pg_cluster) (
              postgres_ha_clients_blocked_seconds and present_over_time(postgres_ha_clients_blocked_seconds[89s])
            )
            >= (
              60
              * (
                (
                  group by (namespace, env, environment, team, pg_cluster) (
                    ALERTS{alertname="PostgresClientsBlocked",alertstate="firing"}
                  ) / 2
                )
                or group by (namespace, env, environment, team, pg_cluster) (postgres_ha_clients_blocked_seconds)
              )
            )
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|WriteRouteDown)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresClientsBlocked",alertstate="firing",target_site=""}
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: postgres
          site: all
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: clients have waited or failed for {{ $value | humanizeDuration }}{{ range printf
            "topk(1, postgres_ha_lock_blocker_pid{pg_cluster=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.pg_cluster $labels.namespace $labels.env $labels.environment $labels.team | query }}; {{ if .Value }}pid
            {{ printf "%.0f" .Value }} of {{ .Labels.application }}, {{ .Labels.state }}, {{ else }}a prepared transaction {{
            end }}holds a lock{{ range printf
            "max(postgres_ha_lock_blocker_transaction_seconds{pg_cluster=%q,member=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            .Labels.pg_cluster .Labels.member $labels.namespace $labels.env $labels.environment $labels.team | query }} ({{
            .Value | humanizeDuration }} old){{ end }}{{ else }}{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresClientsBlocked',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'lock_queue|pool_exhausted',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.namespace $labels.env $labels.environment $labels.team $labels.pg_cluster
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" | sortByLabel "cause"
            }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end }}{{ end }}
          description: >-
            The leader accepts writes, but clients queue behind a lock, get no connection, or fail with the application's
            identity{{ range printf "group by (cause, who, is)
            (ha_cause_info{service='postgres',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }};
            {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. The exporter's status page shows the details
            and what to do.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PostgresClientsBlocked.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresClientsBlocked.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When the site failed behind whose link the service was. Its downtime begins only then. The value stays for a day.
      - record: postgres:site_lost_timestamp_seconds
        expr: >-
          (
            0 * last_over_time(postgres:behind_link[1m])
            + on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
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
              and on (namespace, env, environment, team, scope) label_join(
                postgres:unreached_sites and present_over_time(postgres:unreached_sites[89s])
                and (postgres:site_up:fresh and present_over_time(postgres:site_up:fresh[89s])) == 0,
                "scope", "", "target_site"
              )
            )
          )
          or last_over_time(postgres:site_lost_timestamp_seconds[5m]) > time() - 86400

      # What the exporters report that were there when the last one saw the service fail. An exporter that joins later was
      # blind, and would shorten the outage. Thresholds: postgres:same_failure_seconds = 15.
      - record: postgres:witnessed_outage_seconds
        expr: >-
          (
            (
              (
                timestamp(ha_open_outage_seconds)
                - on (namespace, env, environment, team, scope) group_left ()
                  max by (namespace, env, environment, team, scope) (
                    postgres:site_lost_timestamp_seconds and present_over_time(postgres:site_lost_timestamp_seconds[89s])
                  )
              ) >= 0
              < (
                (
                  ha_open_outage_seconds{service=~"postgres.*",exported_service=""}
                  and present_over_time(ha_open_outage_seconds[89s])
                ) - 15
              )
            )
            or (
              ha_open_outage_seconds{service=~"postgres.*",exported_service=""}
              and present_over_time(ha_open_outage_seconds[89s])
            )
          )
          and (
            postgres:witnessed_outage_seconds
            or on (namespace, env, environment, team, service, scope) ha_open_outage_seconds{exported_service=""}
          )
          and on (namespace, env, environment, team, service, scope) (
            max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service=~"postgres.*",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 0
          )
          unless on (namespace, env, environment, team, scope) (
            postgres:behind_link and present_over_time(postgres:behind_link[89s])
          )

  - name: postgres-ha-normal
    interval: 15s
    rules:
      # The counter also shows a split brain that ended between two scrapes. The rule subtracts instead of using increase(),
      # which extrapolates 7 s to 9 s at one scrape a minute. The counters of an exporter that has just started began at 0,
      # so their first sample is new, too. Every member reports its role, and at most one accepts writes. A member that does
      # not respond may still accept writes. Thresholds: postgres:split_brain_window_seconds = 300,
      # postgres:freshness_seconds = 90.
      - alert: PostgresSplitBrainOver
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            (
              (
                ha_split_brain_seconds_total{service="postgres",exported_service=""}
                - min_over_time(ha_split_brain_seconds_total{service="postgres",exported_service=""}[5m])
              ) > 0
            )
            or (
              ha_split_brain_seconds_total{service="postgres",exported_service=""} > 0
              and on (namespace, env, environment, team, job, instance) (
                sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds < 300
              )
            )
            or (
              ha_split_brain{service="postgres",exported_service=""} == 1
              and time() - timestamp(ha_split_brain{service="postgres",exported_service=""}) < 90
            )
          )
          and on (namespace, env, environment, team, scope) label_join(
            (
              max by (namespace, env, environment, team, pg_cluster) (
                postgres_ha_writable_members and present_over_time(postgres_ha_writable_members[89s])
              ) <= 1
            )
            unless (
              max by (namespace, env, environment, team, pg_cluster) (
                postgres_ha_member_state{state!~"primary|read_only|standby|refused|starting"}
              ) == 1
            ),
            "scope", "", "pg_cluster"
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: two members accepted writes at the same time, for at least {{ $value | humanizeDuration }};
            only one does now
          description: >-
            No member needs to be fenced any more. Writes that the other member accepted are lost unless they reached the
            leader. PostgresDataLost reports how much. Find out why that member was not stopped in time.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresSplitBrainOver.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Thresholds: postgres:fails_often_ratio = 0.025.
      - alert: ServiceFailsOften
        expr: >-
          label_join(
            max by (namespace, env, environment, team, scope) (
              min by (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"postgres.*",exported_service=""} and present_over_time(ha_downtime_ratio[89s])
                and on (namespace, env, environment, team, job, instance, service, scope)
                  ha_cause_level_info{cause_alert="ServiceFailsOften",exported_service=""}
              )
              and on (namespace, env, environment, team, scope) (
                (postgres:failing_again and present_over_time(postgres:failing_again[89s])) > 0.025
                or ALERTS{alertname="ServiceFailsOften",component="postgres"}
              )
            ),
            "pg_cluster", "", "scope"
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly|ClientsBlocked|OftenDown|ReadRouteDown)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: down for {{ $value | humanizePercentage }} of the time{{ with printf "group by (cause, who,
            is)
            (ha_cause_level_info{service=~'postgres.*',scope=%q,cause_alert='ServiceFailsOften',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Outages keep recurring, and have taken more than a twentieth of the time. The status page lists them, with their
            causes where they are known.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServiceFailsOften.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An exporter that cannot reach a member overestimates its lag, so an exporter that reaches it takes precedence. A
      # member that no exporter reaches is missing, which is another alert.
      - record: postgres:replication_lag_seconds:fresh
        expr: >-
          (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_replication_lag_seconds and present_over_time(postgres_ha_replication_lag_seconds[89s])
              and postgres_ha_member_up == 1
            )
            or (
              max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                postgres_ha_replication_lag_seconds and present_over_time(postgres_ha_replication_lag_seconds[89s])
              )
              unless on (namespace, env, environment, team, pg_cluster, target_site, member) (
                postgres_ha_replication_receiver_streaming == 1
              )
            )
          )
          and (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])
            ) == 1
          )

      # A standby that does not stream, and has had no readers for ten minutes, while another on its site keeps up. It does
      # no more harm than a stopped one, and PostgresStandbyMissing reports both.
      - record: postgres:unused_broken_standby
        expr: >-
          (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_replication_receiver_streaming
            ) == 0
          )
          and on (namespace, env, environment, team, pg_cluster, target_site) (
            (postgres:replication_lag_seconds:fresh and present_over_time(postgres:replication_lag_seconds:fresh[89s]))
            <= on (namespace, env, environment, team, pg_cluster) group_left ()
              min by (namespace, env, environment, team, pg_cluster) (postgres_ha_replication_lag_objective_seconds)
          )
          and on (namespace, env, environment, team, pg_cluster, target_site, member) postgres_ha_application_connections
          unless on (namespace, env, environment, team, pg_cluster, target_site, member) (
            max_over_time(postgres_ha_application_connections{application!~"sentinel_exporter|Patroni.*"}[10m]) > 0
          )
          unless on (namespace, env, environment, team, pg_cluster, member) (
            increase(postgres_ha_route_sessions_total{route="ro"}[10m]) > 0
          )

      # A standby whose replay was paused raises only a ticket, as long as it receives WAL and no proxy sends it readers. One
      # that is fed from the WAL archive, or follows a standby that is, is expected to lag. A standby that has neither
      # streamed nor led for a day is fed from the archive (restore_command). It is always some files behind, and only
      # PostgresRpoAtRisk applies to it. The exporter knows if it should stream.
      - record: postgres:lagging_on_purpose
        expr: >-
          group by (namespace, env, environment, team, pg_cluster, member) (
            (
              (
                max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  max_over_time(postgres_ha_replication_receiver_streaming[1d])
                ) == 0
              )
              unless on (namespace, env, environment, team, pg_cluster, target_site, member) (
                max_over_time(postgres_ha_member_writable[1d]) == 1
              )
              unless on (namespace, env, environment, team, pg_cluster, member) label_replace(
                label_replace(
                  ha_cause_level_info{service="postgres",cause="data_old",cause_level=~"defect|danger",exported_service=""},
                  "pg_cluster", "$1", "scope", "(.+)"
                ),
                "member", "$1", "who", "(.+)"
              )
            )
            or label_replace(
              label_replace(
                ha_cause_level_info{service="postgres",cause="replay_paused",exported_service=""},
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "member", "$1", "who", "(.+)"
            )
            or label_replace(
              label_replace(
                ha_cause_level_info{service="postgres",cause="data_old",cause_level="note",exported_service=""},
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "member", "$1", "who", "(.+)"
            )
          )

      # No exporter sees the leader or anything else on its site, so it is unknown how far a standby is behind.
      - record: postgres:leader_out_of_reach
        expr: >-
          group by (namespace, env, environment, team, pg_cluster) (
            label_join(
              group by (namespace, env, environment, team, scope, target_site) (
                label_join(
                  ha_cause_info{cause="site_silent",exported_service=""} and present_over_time(ha_cause_info[89s]),
                  "target_site", "", "who"
                )
              ),
              "pg_cluster", "", "scope"
            )
          )
          unless (
            max by (namespace, env, environment, team, pg_cluster) (
              label_join(
                ha_service_up{service="postgres",exported_service=""} and present_over_time(ha_service_up[89s]),
                "pg_cluster", "", "scope"
              )
            ) == 1
          )

      # A standby with recovery_min_apply_delay may lag by that much in addition to the objective.
      - record: postgres:delayed_on_purpose
        expr: >-
          (
            (postgres:replication_lag_seconds:fresh and present_over_time(postgres:replication_lag_seconds:fresh[89s]))
            - (
              max by (namespace, env, environment, team, pg_cluster, target_site, member) (postgres_ha_replay_delay_seconds)
              > 0
            )
          )
          <= on (namespace, env, environment, team, pg_cluster) group_left ()
            max by (namespace, env, environment, team, pg_cluster) (postgres_ha_replication_lag_objective_seconds)

      # PostgresNoFailoverCandidate reports the last standby if it cannot catch up by itself.
      - record: postgres:lagging_last_standby
        expr: >-
          group by (namespace, env, environment, team, pg_cluster, member) (
            label_replace(
              label_replace(
                ha_cause_level_info{service="postgres",cause="data_old",cause_alert="PostgresNoFailoverCandidate",exported_service=""},
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "member", "$1", "who", "(.+)"
            )
          )

      # Another page, such as PostgresSiteWithoutStandby, reports the standbys of this site or is about to. Or the site or
      # its link was lost a moment ago, and its standbys need time to catch up. PostgresSiteWithoutStandby became pending in
      # the last three minutes, and will report the fault. It does not count if it keeps becoming pending anew, because it
      # may then never fire.
      - record: postgres:lag_explained
        expr: >-
          group by (namespace, env, environment, team, pg_cluster, target_site) (
            ALERTS{alertname=~"PostgresSiteWithoutStandby|PostgresNoFailoverCandidate",alertstate="firing"}
            or (
              ALERTS_FOR_STATE{alertname="PostgresSiteWithoutStandby"} > time() - 180
              unless changes(ALERTS_FOR_STATE{alertname="PostgresSiteWithoutStandby"}[8m]) > 0
            )
            or (
              postgres_ha_member_up
              and on (namespace, env, environment, team, target_site) ALERTS{alertname=~"SiteLost|SiteLinkDown"}
            )
          )

      # Readers get old data, and a failover to this standby would lose writes or wait for their replay. Each `unless` below
      # leaves out a lag that is intended, or that another alert reports.
      - alert: PostgresReplicationLag
        expr: >-
          (
            (
              (postgres:replication_lag_seconds:fresh and present_over_time(postgres:replication_lag_seconds:fresh[89s]))
              > on (namespace, env, environment, team, pg_cluster) group_left ()
                max by (namespace, env, environment, team, pg_cluster) (postgres_ha_replication_lag_objective_seconds)
            )
            or (
              (
                (postgres:replication_lag_seconds:fresh and present_over_time(postgres:replication_lag_seconds:fresh[89s]))
                > on (namespace, env, environment, team, pg_cluster) group_left () (
                  max by (namespace, env, environment, team, pg_cluster) (postgres_ha_replication_lag_objective_seconds)
                  * 0.5
                )
              )
              and on (namespace, env, environment, team, pg_cluster, member)
                ALERTS{alertname="PostgresReplicationLag",alertstate="firing"}
              and (
                max_over_time(postgres:replication_lag_seconds:fresh[5m])
                > on (namespace, env, environment, team, pg_cluster) group_left ()
                  max by (namespace, env, environment, team, pg_cluster) (postgres_ha_replication_lag_objective_seconds)
              )
            )
          )
          unless on (namespace, env, environment, team, pg_cluster, member) (
            postgres:lagging_on_purpose or postgres:lagging_last_standby
          )
          unless on (namespace, env, environment, team, pg_cluster, target_site, member) postgres_ha_member_diverged == 1
          unless postgres:unused_broken_standby
          unless postgres:delayed_on_purpose
          unless on (namespace, env, environment, team, pg_cluster) (
            postgres:leader_out_of_reach
            or (
              ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"}
              unless on (namespace, env, environment, team, pg_cluster)
                ALERTS{alertname="PostgresReplicationLag",alertstate="firing"}
            )
          )
          unless on (namespace, env, environment, team, pg_cluster, target_site) (
            postgres:lag_explained
            unless on (namespace, env, environment, team, pg_cluster, target_site)
              ALERTS{alertname="PostgresReplicationLag",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: {{ $value | humanizeDuration }} behind the leader{{ with printf
            "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresReplicationLag',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'lower_limits',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.member $labels.namespace $labels.env $labels.environment $labels.team
            $labels.pg_cluster $labels.member $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            What this standby{{ if ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{ end }} has replayed
            is older than the objective allows. Reads from it are outdated, and a failover to it would lose writes or take
            long. Check whether it receives WAL (link, slot) or only replays it too slowly (a long query, I/O).{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/PostgresReplicationLag.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresReplicationLag.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A site loses what its best member lacks. An exporter that reaches the member takes precedence over one that does not.
      - record: postgres:site_prospective_loss_seconds:fresh
        expr: >-
          min by (namespace, env, environment, team, pg_cluster, target_site) (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_prospective_loss_seconds and present_over_time(postgres_ha_prospective_loss_seconds[89s])
              and postgres_ha_member_up == 1
            )
            or (
              0
              * max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                postgres_ha_replication_receiver_streaming == 1
                and on (namespace, env, environment, team, pg_cluster, target_site, member)
                  postgres_ha_prospective_loss_seconds
              )
            )
            or max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_prospective_loss_seconds and present_over_time(postgres_ha_prospective_loss_seconds[89s])
            )
          )

      # The sites with a member that only the exporter cannot reach, and the site of a former leader. After a takeover, their
      # members must stay stopped. PostgresStandbyMissing reports them, and nothing pages.
      - record: postgres:sites_with_unknown_loss
        expr: >-
          group by (namespace, env, environment, team, pg_cluster, target_site) (
            (postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])) == 0
            and on (namespace, env, environment, team, job, instance, pg_cluster, member) label_replace(
              label_replace(
                ha_cause_level_info{service="postgres",cause_alert="PostgresStandbyMissing",exported_service=""},
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "member", "$1", "who", "(.+)"
            )
            unless on (namespace, env, environment, team, job, instance, pg_cluster) label_replace(
              label_replace(
                ha_cause_level_info{service="postgres",cause_alert="PostgresRpoAtRisk",exported_service=""},
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "member", "$1", "who", "(.+)"
            )
          )
          or group by (namespace, env, environment, team, pg_cluster, target_site) (
            label_join(
              label_join(
                ha_cause_info{service="postgres",cause="former_leader_site",exported_service=""},
                "pg_cluster", "", "scope"
              ),
              "target_site", "", "who"
            )
          )

      # The loss that exceeds the RPO. Once the alert fires, it lasts until half of the RPO, or for five minutes below it.
      - record: postgres:loss_beyond_rpo_seconds
        expr: >-
          (
            (
              postgres:site_prospective_loss_seconds:fresh
              and present_over_time(postgres:site_prospective_loss_seconds:fresh[89s])
            )
            > on (namespace, env, environment, team, pg_cluster) group_left ()
              max by (namespace, env, environment, team, pg_cluster) (
                label_join(ha_rpo_objective_seconds{service="postgres",exported_service=""}, "pg_cluster", "", "scope")
              )
          )
          or (
            (
              (
                postgres:site_prospective_loss_seconds:fresh
                and present_over_time(postgres:site_prospective_loss_seconds:fresh[89s])
              )
              > on (namespace, env, environment, team, pg_cluster) group_left () (
                max by (namespace, env, environment, team, pg_cluster) (
                  label_join(ha_rpo_objective_seconds{service="postgres",exported_service=""}, "pg_cluster", "", "scope")
                ) * 0.5
              )
            )
            and on (namespace, env, environment, team, pg_cluster, target_site)
              ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"}
            and (
              max_over_time(postgres:site_prospective_loss_seconds:fresh[5m])
              > on (namespace, env, environment, team, pg_cluster) group_left ()
                max by (namespace, env, environment, team, pg_cluster) (
                  label_join(ha_rpo_objective_seconds{service="postgres",exported_service=""}, "pg_cluster", "", "scope")
                )
            )
          )

      # The site's best standby counts. A loss that is only unknown, because a server is out of reach, has other alerts.
      - alert: PostgresRpoAtRisk
        expr: >-
          postgres:loss_beyond_rpo_seconds and present_over_time(postgres:loss_beyond_rpo_seconds[89s])
          unless postgres:sites_with_unknown_loss
          unless on (namespace, env, environment, team, pg_cluster) (
            postgres:leader_out_of_reach
            or (
              ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"}
              unless on (namespace, env, environment, team, pg_cluster)
                ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"}
            )
          )
          unless on (namespace, env, environment, team, target_site) (
            ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, pg_cluster, target_site) (
            (
              ALERTS{alertname=~"Postgres(SiteWithoutStandby|NoFailoverCandidate)",alertstate="firing"}
              or (
                ALERTS_FOR_STATE{alertname="PostgresSiteWithoutStandby"} > time() - 180
                unless changes(ALERTS_FOR_STATE{alertname="PostgresSiteWithoutStandby"}[8m]) > 0
              )
            )
            unless on (namespace, env, environment, team, pg_cluster, target_site)
              ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"}
          )
          unless (
            (
              abs(
                time() - postgres:site_prospective_loss_seconds:fresh
                - max by (namespace, env, environment, team, pg_cluster, target_site) (
                  min_over_time(ALERTS_FOR_STATE{alertname=~"Postgres(ReplicationLag|MemberDiverged)"}[10m])
                  and ignoring (alertstate) ALERTS{alertname=~"Postgres(ReplicationLag|MemberDiverged)",alertstate="firing"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              (ALERTS_FOR_STATE{alertname=~"Postgres(ReplicationLag|MemberDiverged)"} unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, pg_cluster, target_site)
              ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: a failover to site {{ $labels.target_site }} now would lose {{ $value |
            humanizeDuration }} of writes
          description: >-
            The best standby of this site lacks more of what the leader wrote than the recovery point objective allows.
            Nothing is lost yet. Do not fail over to this site unless the leader is gone for good. Repair the replication
            stream first.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PostgresRpoAtRisk.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresRpoAtRisk.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: postgres-ha-normal-2
    interval: 15s
    rules:
      # Members that respond and are not known to be unhealthy. A WAL receiver whose state the exporter may not read counts
      # as healthy. The candidates of an only member are standbys that are not configured. A standby that has neither
      # streamed nor led for a day is fed from the archive (restore_command). It is always some files behind, and only
      # PostgresRpoAtRisk applies to it. The exporter knows if it should stream.
      - record: postgres:healthy_members:count
        expr: >-
          (
            (
              1
              + max by (namespace, env, environment, team, pg_cluster, target_site) (
                (postgres_ha_patroni_failover_candidates and present_over_time(postgres_ha_patroni_failover_candidates[89s]))
                > 0
              )
            )
            and on (namespace, env, environment, team, pg_cluster) (
              count by (namespace, env, environment, team, pg_cluster) (
                max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])
                )
              ) == 1
            )
          )
          or count by (namespace, env, environment, team, pg_cluster, target_site) (
            (
              max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])
              ) == 1
            )
            unless (
              (
                max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  postgres_ha_replication_receiver_streaming
                ) == 0
              )
              unless (
                (
                  max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                    max_over_time(postgres_ha_replication_receiver_streaming[1d])
                  ) == 0
                )
                unless on (namespace, env, environment, team, pg_cluster, target_site, member) (
                  max_over_time(postgres_ha_member_writable[1d]) == 1
                )
                unless on (namespace, env, environment, team, pg_cluster, member) label_replace(
                  label_replace(
                    ha_cause_level_info{service="postgres",cause="data_old",cause_level=~"defect|danger",exported_service=""},
                    "pg_cluster", "$1", "scope", "(.+)"
                  ),
                  "member", "$1", "who", "(.+)"
                )
              )
            )
            unless (
              max by (namespace, env, environment, team, pg_cluster, target_site, member) (postgres_ha_member_diverged) == 1
            )
            unless (
              max by (namespace, env, environment, team, pg_cluster, target_site, member) (postgres_ha_member_foreign) == 1
            )
          )
          or 0 * max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_expected_members)

      # The sites without a healthy member. The leader may still stream to a member that no exporter reaches. Patroni gives
      # the standby's session the member's name. After a takeover, their members must stay stopped. PostgresStandbyMissing
      # reports them, and nothing pages.
      - record: postgres:sites_without_standby
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_expected_members) > 0
          and (postgres:healthy_members:count and present_over_time(postgres:healthy_members:count[89s])) == 0
          unless group by (namespace, env, environment, team, pg_cluster, target_site) (
            label_join(
              label_join(
                ha_cause_info{service="postgres",cause="former_leader_site",exported_service=""},
                "pg_cluster", "", "scope"
              ),
              "target_site", "", "who"
            )
          )
          unless on (namespace, env, environment, team, pg_cluster, target_site) (
            (
              (
                max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])
                ) == 0
              )
              and on (namespace, env, environment, team, pg_cluster, member) label_replace(
                label_replace(
                  postgres_ha_replication_sender_state{state="streaming"},
                  "standby", "$1", "exported_standby", "(.+)"
                ) == 1,
                "member", "$1", "standby", "(.+)"
              )
            )
            or (
              (postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])) == 0
              and on (namespace, env, environment, team, job, instance, pg_cluster, member) label_replace(
                label_replace(
                  ha_cause_level_info{service="postgres",cause_alert="PostgresStandbyMissing",exported_service=""},
                  "pg_cluster", "$1", "scope", "(.+)"
                ),
                "member", "$1", "who", "(.+)"
              )
              unless on (namespace, env, environment, team, job, instance, pg_cluster) label_replace(
                label_replace(
                  ha_cause_level_info{service="postgres",cause_alert="PostgresSiteWithoutStandby",exported_service=""},
                  "pg_cluster", "$1", "scope", "(.+)"
                ),
                "member", "$1", "who", "(.+)"
              )
            )
          )

      # The leader's Patroni cluster may span two sites with one member on each. Replicas of a standby cluster do not count.
      - record: postgres:own_replicas
        expr: >-
          max by (namespace, env, environment, team, pg_cluster) (
            postgres_ha_patroni_role{role=~"replica|sync_standby|quorum_standby"} == 1
            unless on (namespace, env, environment, team, pg_cluster, target_site) (
              postgres_ha_patroni_role{role="standby_leader"} == 1
            )
          )
          unless on (namespace, env, environment, team, pg_cluster)
            label_join(ha_cause_info{cause="former_leader_site",exported_service=""}, "pg_cluster", "", "scope")

      # A site should have several members, or its only member has streamed to a standby that is not configured.
      - record: postgres:sites_expecting_standby
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_expected_members) > 1
          or (
            max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_expected_members)
            and on (namespace, env, environment, team, pg_cluster) label_replace(
              label_replace(
                ha_cause_level_info{service="postgres",cause="standby_gone",exported_service=""},
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "member", "$1", "who", "(.+)"
            )
          )

      # A page on a diverged member or on lost data has begun at this time, or is about to. That member is no standby.
      # PostgresMemberDiverged became pending in the last three minutes, and will report the fault. It does not count if it
      # keeps becoming pending anew, because it may then never fire. PostgresDataLost fires. The failed leader is now a
      # missing standby, and may hold the lost writes.
      - record: postgres:member_lost_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, pg_cluster) (
            (
              min_over_time(ALERTS_FOR_STATE{alertname="PostgresMemberDiverged"}[10m])
              and ignoring (alertstate) ALERTS{alertname="PostgresMemberDiverged",alertstate="firing"}
            )
            or (
              ALERTS_FOR_STATE{alertname="PostgresMemberDiverged"} > time() - 180
              unless changes(ALERTS_FOR_STATE{alertname="PostgresMemberDiverged"}[8m]) > 0
            )
            or (
              min_over_time(ALERTS_FOR_STATE{alertname="PostgresDataLost",kind!="size_collapsed"}[10m])
              and ignoring (alertstate) ALERTS{alertname="PostgresDataLost",kind!="size_collapsed"}
            )
          )

      # This only adds the label of a machine with which several services have failed.
      - record: postgres:failed_machine:postgres_no_failover_candidate
        expr: >-
          label_replace(
            group by (namespace, env, environment, team, scope, failed_machine) (
              last_over_time(ha_failed_machine_info{service="postgres",exported_service=""}[5m])
            )
            and on (namespace, env, environment, team, failed_machine) (
              count by (namespace, env, environment, team, failed_machine) (
                group by (namespace, env, environment, team, scope, failed_machine) (
                  last_over_time(ha_failed_machine_info{service="postgres",exported_service=""}[5m])
                )
              ) > 1
            )
            and on (namespace, env, environment, team, scope) (
              count by (namespace, env, environment, team, scope) (
                group by (namespace, env, environment, team, scope, failed_machine) (
                  last_over_time(ha_failed_machine_info{service="postgres",exported_service=""}[5m])
                )
              ) == 1
            ),
            "pg_cluster", "$1", "scope", "(.+)"
          )

      # When the fault began, also if its alert is held back. Candidates on the leader's site, if it should have more than
      # one member or if members of other sites are eligible.
      - record: postgres:since_timestamp_seconds:postgres_no_failover_candidate
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * (
                    (
                      (
                        max by (namespace, env, environment, team, pg_cluster, target_site) (
                          postgres_ha_patroni_failover_candidates
                          and present_over_time(postgres_ha_patroni_failover_candidates[89s])
                        )
                        and on (namespace, env, environment, team, pg_cluster, target_site) (
                          (postgres_ha_member_writable and present_over_time(postgres_ha_member_writable[89s])) == 1
                        )
                        and on (namespace, env, environment, team, pg_cluster, target_site) (
                          postgres:sites_expecting_standby
                          or (
                            postgres_ha_expected_members
                            and on (namespace, env, environment, team, pg_cluster) (
                              postgres:own_replicas
                              unless on (namespace, env, environment, team, pg_cluster) postgres:sites_without_standby
                            )
                          )
                        )
                      ) == 0
                    )
                    * on (namespace, env, environment, team, pg_cluster) group_left (failed_machine)
                      topk by (namespace, env, environment, team, pg_cluster) (
                        1,
                        postgres:failed_machine:postgres_no_failover_candidate
                        or on (namespace, env, environment, team, pg_cluster)
                          group by (namespace, env, environment, team, pg_cluster) (postgres_ha_expected_members)
                      )
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(postgres:since_timestamp_seconds:postgres_no_failover_candidate[2m])
            ) >= 1e9
          )

      # The next failure of the leader would last until an operator repairs it. Candidates on the leader's site, if it should
      # have more than one member or if members of other sites are eligible.
      - alert: PostgresNoFailoverCandidate
        expr: >-
          (
            (
              (
                max by (namespace, env, environment, team, pg_cluster, target_site) (
                  postgres_ha_patroni_failover_candidates and present_over_time(postgres_ha_patroni_failover_candidates[89s])
                )
                and on (namespace, env, environment, team, pg_cluster, target_site) (
                  (postgres_ha_member_writable and present_over_time(postgres_ha_member_writable[89s])) == 1
                )
                and on (namespace, env, environment, team, pg_cluster, target_site) (
                  (postgres:sites_expecting_standby and present_over_time(postgres:sites_expecting_standby[89s]))
                  or (
                    postgres_ha_expected_members
                    and on (namespace, env, environment, team, pg_cluster) (
                      postgres:own_replicas and present_over_time(postgres:own_replicas[89s])
                      unless on (namespace, env, environment, team, pg_cluster) postgres:sites_without_standby
                    )
                  )
                )
              ) == 0
            )
            * on (namespace, env, environment, team, pg_cluster) group_left (failed_machine)
              topk by (namespace, env, environment, team, pg_cluster) (
                1,
                (
                  postgres:failed_machine:postgres_no_failover_candidate
                  and present_over_time(postgres:failed_machine:postgres_no_failover_candidate[89s])
                )
                or on (namespace, env, environment, team, pg_cluster)
                  group by (namespace, env, environment, team, pg_cluster) (postgres_ha_expected_members)
              )
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresNoFailoverCandidate",alertstate="firing"}
          )
          unless (
            (
              abs(
                postgres:since_timestamp_seconds:postgres_no_failover_candidate
                - on (namespace, env, environment, team, pg_cluster) group_left () postgres:member_lost_timestamp_seconds
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              ((ALERTS_FOR_STATE{alertname=~"Postgres(MemberDiverged|DataLost)"} or postgres:since_timestamp_seconds:postgres_no_failover_candidate) unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresNoFailoverCandidate",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: no standby{{ if ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{
            end }} can be promoted{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresNoFailoverCandidate',who!='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
          description: >-
            The cluster is up, but if the leader failed now, no standby on its site could replace it. Each is down,
            disconnected, too far behind, or not eligible. The status page shows the reason.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/PostgresNoFailoverCandidate.md{{ end
            }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresNoFailoverCandidate.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # PostgresSiteNotMonitored reports a site on which no exporter polls a member. The sites for whose servers an exporter
      # has no usable address.
      - record: postgres:sites_never_polled
        expr: >-
          group by (namespace, env, environment, team, pg_cluster, target_site) (
            label_replace(
              label_replace(
                ha_cause_info{service="postgres",cause="site_not_monitored",exported_service=""}
                and present_over_time(ha_cause_info[89s]),
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "target_site", "$1", "who", "site (.+)"
            )
          )
          unless on (namespace, env, environment, team, pg_cluster, target_site) (
            postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])
          )

      # When the fault began, also if its alert is held back.
      - record: postgres:since_timestamp_seconds:postgres_site_without_standby
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * (
                    postgres:sites_without_standby
                    and on (namespace, env, environment, team, pg_cluster) (
                      max by (namespace, env, environment, team, pg_cluster) (
                        label_join(
                          ha_service_up{service="postgres",exported_service=""} and present_over_time(ha_service_up[89s]),
                          "pg_cluster", "", "scope"
                        )
                      ) == 1
                    )
                    unless postgres:sites_never_polled
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(postgres:since_timestamp_seconds:postgres_site_without_standby[2m])
            ) >= 1e9
          )

      # That site's copy grows older, so it could not replace the leader's site without losing data.
      - alert: PostgresSiteWithoutStandby
        expr: >-
          postgres:sites_without_standby and present_over_time(postgres:sites_without_standby[89s])
          and on (namespace, env, environment, team, pg_cluster) (
            max by (namespace, env, environment, team, pg_cluster) (
              label_join(
                ha_service_up{service="postgres",exported_service=""} and present_over_time(ha_service_up[89s]),
                "pg_cluster", "", "scope"
              )
            ) == 1
          )
          unless postgres:sites_never_polled
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresSiteWithoutStandby",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, target_site) (
            ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="PostgresSiteWithoutStandby",alertstate="firing"}
          )
          unless (
            (
              abs(
                postgres:since_timestamp_seconds:postgres_site_without_standby
                - on (namespace, env, environment, team, pg_cluster, target_site) group_left ()
                  max by (namespace, env, environment, team, pg_cluster, target_site) (
                    (
                      min_over_time(ALERTS_FOR_STATE{alertname="PostgresMemberDiverged"}[10m])
                      and ignoring (alertstate) ALERTS{alertname="PostgresMemberDiverged",alertstate="firing"}
                    )
                    or (
                      ALERTS_FOR_STATE{alertname="PostgresMemberDiverged"} > time() - 180
                      unless changes(ALERTS_FOR_STATE{alertname="PostgresMemberDiverged"}[8m]) > 0
                    )
                  )
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              ((ALERTS_FOR_STATE{alertname="PostgresMemberDiverged"} or postgres:since_timestamp_seconds:postgres_site_without_standby) unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, pg_cluster, target_site)
              ALERTS{alertname="PostgresSiteWithoutStandby",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 90s
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: no member{{ if ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{
            end }} follows the leader, {{ $value }} expected
          description: >-
            The leader on the other site is up, but no member on this site responds, follows it and shares its history. If
            the leader's site were lost now, all writes since then would be lost with it. Check the link between the sites,
            then the members on this site.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PostgresSiteWithoutStandby.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresSiteWithoutStandby.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When the fault began, also if its alert is held back.
      - record: postgres:since_timestamp_seconds:postgres_member_diverged
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                    postgres_ha_member_ahead_bytes and present_over_time(postgres_ha_member_ahead_bytes[89s])
                    and postgres_ha_member_diverged == 1
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(postgres:since_timestamp_seconds:postgres_member_diverged[2m])
            ) >= 1e9
          )

      # That member cannot follow the leader, and may hold the only copy of some commits.
      - alert: PostgresMemberDiverged
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site, member) (
            postgres_ha_member_ahead_bytes and present_over_time(postgres_ha_member_ahead_bytes[89s])
            and postgres_ha_member_diverged == 1
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresMemberDiverged",alertstate="firing"}
          )
          unless (
            (
              abs(
                postgres:since_timestamp_seconds:postgres_member_diverged
                - on (namespace, env, environment, team, pg_cluster) group_left ()
                  max by (namespace, env, environment, team, pg_cluster) (
                    min_over_time(ALERTS_FOR_STATE{alertname="PostgresDataLost",kind!="size_collapsed"}[10m])
                    and ignoring (alertstate) ALERTS{alertname="PostgresDataLost",kind!="size_collapsed"}
                  )
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              ((ALERTS_FOR_STATE{alertname="PostgresDataLost"} or postgres:since_timestamp_seconds:postgres_member_diverged) unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresMemberDiverged",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 105s
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: has {{ $value | humanize1024 }}B of WAL that the leader never had
          description: >-
            Its history has diverged from the leader's. It cannot follow the leader without discarding that WAL, which may be
            the only copy of acknowledged commits. Pause any failover manager, and copy the rows before the member is
            rewound.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PostgresMemberDiverged.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresMemberDiverged.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Its open sessions still work, but it serves no new reader, and might serve no client after a failover. A standby may
      # refuse some sessions and let others hang, so that neither fault lasts long enough for its alert.
      - alert: PostgresSessionsRefused
        expr: >-
          (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_canary_up and present_over_time(postgres_ha_canary_up[89s])
            ) == 0
          )
          and on (namespace, env, environment, team, pg_cluster, member) (
            label_replace(
              label_replace(
                ha_cause_level_info{service="postgres",cause_alert="PostgresSessionsRefused",exported_service=""},
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "member", "$1", "who", "(.+)"
            )
            or (
              label_replace(
                label_replace(
                  last_over_time(
                    ha_cause_level_info{service="postgres",cause_alert="PostgresSessionsRefused",exported_service=""}[75s]
                  ),
                  "pg_cluster", "$1", "scope", "(.+)"
                ),
                "member", "$1", "who", "(.+)"
              )
              and on (namespace, env, environment, team, pg_cluster, member) postgres_ha_member_up == 1
            )
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresSessionsRefused",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: this standby refuses new sessions{{ with printf "group by (cause,
            who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresSessionsRefused',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.member $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Its open sessions work, so a health check that keeps its session does not notice this. New readers fail, and so
            would all clients after a failover to it. Read the error in its log.{{ with query "sentinel:links{runbooks!=''}"
            }} {{ first . | label "runbooks" }}runbooks/PostgresSessionsRefused.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresSessionsRefused.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Its open sessions still work, so a failover manager may take it for healthy.
      - alert: PostgresHungPostmaster
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site, member) (
            postgres_ha_canary_session_duration_seconds
          )
          and (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_canary_up and present_over_time(postgres_ha_canary_up[89s])
            ) == 0
          )
          and (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])
            ) == 1
          )
          unless on (namespace, env, environment, team, pg_cluster, member) label_replace(
            label_replace(
              ha_cause_level_info{service="postgres",cause_alert="PostgresSessionsRefused",exported_service=""},
              "pg_cluster", "$1", "scope", "(.+)"
            ),
            "member", "$1", "who", "(.+)"
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresHungPostmaster",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: new sessions fail{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresHungPostmaster',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'new_sessions',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.member $labels.namespace $labels.env $labels.environment $labels.team
            $labels.pg_cluster $labels.member $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            The server responds to existing sessions but accepts no new ones. A health check that keeps its session does not
            notice this. Try to open a new session yourself.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . |
            label "runbooks" }}runbooks/PostgresHungPostmaster.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresHungPostmaster.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A member is healthy if it has a quorum and can commit. Thresholds: postgres:freshness_seconds = 90.
      - record: postgres:etcd_healthy:count
        expr: >-
          sum by (namespace, env, environment, team, pg_cluster, target_site) (
            max by (namespace, env, environment, team, pg_cluster, target_site, endpoint, exported_endpoint) (
              (postgres_ha_etcd_healthy or postgres_ha_etcd_up) and time() - timestamp(postgres_ha_etcd_up) < 90
            )
          )

      # No etcd member on the site is healthy. PostgresDcsAlarm reports an alarm. After a takeover, their members must stay
      # stopped. PostgresStandbyMissing reports them, and nothing pages.
      - record: postgres:sites_without_quorum
        expr: >-
          (postgres:etcd_healthy:count and present_over_time(postgres:etcd_healthy:count[89s])) == 0
          unless group by (namespace, env, environment, team, pg_cluster, target_site) (
            label_join(
              label_join(
                ha_cause_info{service="postgres",cause="former_leader_site",exported_service=""},
                "pg_cluster", "", "scope"
              ),
              "target_site", "", "who"
            )
          )
          unless on (namespace, env, environment, team, pg_cluster, target_site) postgres_ha_etcd_alarms > 0

      # Patroni can then promote no member. If no member responds to the exporter while Patroni still reaches etcd, only the
      # exporter's connection is broken.
      - alert: PostgresDcsWithoutQuorum
        expr: >-
          postgres:sites_without_quorum and present_over_time(postgres:sites_without_quorum[89s])
          unless (
            max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_etcd_up) == 0
            and (
              max by (namespace, env, environment, team, pg_cluster, target_site) (
                changes(postgres_ha_patroni_dcs_last_seen_timestamp_seconds[2m])
              ) > 0
            )
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            (
              ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"}
              or label_join(
                ha_open_outage_seconds{service="postgres",exported_service=""}
                < ha_rto_objective_seconds{exported_service=""} + 90,
                "pg_cluster", "", "scope"
              )
            )
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresDcsWithoutQuorum",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, target_site) (
            ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="PostgresDcsWithoutQuorum",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, pg_cluster, target_site) (
            (
              ALERTS{alertname="PostgresSiteWithoutStandby",alertstate="firing"}
              or (
                ALERTS_FOR_STATE{alertname="PostgresSiteWithoutStandby"} > time() - 180
                unless changes(ALERTS_FOR_STATE{alertname="PostgresSiteWithoutStandby"}[8m]) > 0
              )
            )
            unless on (namespace, env, environment, team, pg_cluster, target_site)
              ALERTS{alertname="PostgresDcsWithoutQuorum",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: etcd{{ if ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{ end }}
            has no quorum{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresDcsWithoutQuorum',who='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
          description: >-
            No etcd member can commit: a majority is down, or none responds. Unless failsafe_mode is on, Patroni's leader
            steps down after about ttl seconds. No member can be promoted until etcd is back. The status page and the runbook
            say what to start.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PostgresDcsWithoutQuorum.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresDcsWithoutQuorum.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Patroni must write to etcd to keep or move the leader lock, and an alarm stays until an operator clears it.
      - alert: PostgresDcsAlarm
        expr: >-
          (postgres:etcd_healthy:count and present_over_time(postgres:etcd_healthy:count[89s])) == 0
          and on (namespace, env, environment, team, pg_cluster, target_site) postgres_ha_etcd_alarms > 0
          unless on (namespace, env, environment, team, pg_cluster) (
            (
              ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"}
              or label_join(
                ha_open_outage_seconds{service="postgres",exported_service=""}
                < ha_rto_objective_seconds{exported_service=""} + 90,
                "pg_cluster", "", "scope"
              )
            )
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresDcsAlarm",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, target_site) (
            ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="PostgresDcsAlarm",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: etcd has raised an alarm and accepts no writes{{ if ne $labels.target_site "local" }}
            on site {{ $labels.target_site }}{{ end }}
          description: >-
            No member can be promoted until the alarm is disarmed. `etcdctl alarm list` names it. For NOSPACE, compact and
            defragment etcd first.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PostgresDcsAlarm.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresDcsAlarm.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The runbook of PostgresConnectionsNearLimit reads it. Only superusers can use the reserved connections.
      - record: postgres:connections:ratio
        expr: >-
          sum by (namespace, env, environment, team, pg_cluster, target_site, member) (
            max by (namespace, env, environment, team, pg_cluster, target_site, member, state) (postgres_ha_connections)
          )
          / (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (postgres_ha_max_connections)
            - max by (namespace, env, environment, team, pg_cluster, target_site, member) (postgres_ha_reserved_connections)
          )

  - name: postgres-ha-normal-3
    interval: 15s
    rules:
      - record: postgres:slow_archivers
        expr: >-
          group by (namespace, env, environment, team, pg_cluster, member) (
            label_replace(
              label_replace(
                ha_cause_level_info{service="postgres",cause="archiving_slow",exported_service=""},
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "member", "$1", "who", "(.+)"
            )
          )

      # How long no WAL has been archived. A command that hangs reports no failure, so waiting files count as well. If no
      # file was ever archived, they also give the duration. A backlog that the archiver is working on is a ticket.
      # Thresholds: postgres:archiver_patience_seconds = 300.
      - record: postgres:unarchived_seconds
        expr: >-
          (
            (
              max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                postgres_ha_archiver_waiting_seconds
              ) > 0
            )
            and on (namespace, env, environment, team, pg_cluster, target_site, member)
              postgres_ha_archiver_last_failure_timestamp_seconds
            unless on (namespace, env, environment, team, pg_cluster, target_site, member)
              postgres_ha_archiver_last_success_timestamp_seconds
          )
          or (
            time()
            - (
              (
                max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  postgres_ha_archiver_last_success_timestamp_seconds
                )
                < max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  postgres_ha_archiver_last_failure_timestamp_seconds
                )
              )
              or (
                max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  postgres_ha_archiver_last_failure_timestamp_seconds
                )
                unless max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  postgres_ha_archiver_last_success_timestamp_seconds
                )
              )
            )
          )
          or (
            (
              max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                postgres_ha_archiver_waiting_seconds
              ) > 300
            )
            unless on (namespace, env, environment, team, pg_cluster, member) (
              postgres:slow_archivers and present_over_time(postgres:slow_archivers[89s])
            )
          )

      # When the fault began, also if its alert is held back.
      - record: postgres:since_timestamp_seconds:postgres_archiver_failing
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * (
                    postgres:unarchived_seconds
                    and on (namespace, env, environment, team, pg_cluster, target_site, member) (
                      postgres_ha_archiver_enabled == 1
                    )
                    and (
                      max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                        postgres_ha_member_writable and present_over_time(postgres_ha_member_writable[89s])
                      ) == 1
                    )
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(postgres:since_timestamp_seconds:postgres_archiver_failing[2m])
            ) >= 1e9
          )

      # WAL that is not archived cannot be restored, and fills the disk. Only the leader counts, because a former leader
      # keeps reporting its last failure.
      - alert: PostgresArchiverFailing
        expr: >-
          postgres:unarchived_seconds
          and on (namespace, env, environment, team, pg_cluster, target_site, member) postgres_ha_archiver_enabled == 1
          and (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_member_writable and present_over_time(postgres_ha_member_writable[89s])
            ) == 1
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresArchiverFailing",alertstate="firing"}
          )
          unless (
            (
              abs(
                postgres:since_timestamp_seconds:postgres_archiver_failing
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  min_over_time(ALERTS_FOR_STATE{alertname="SiteLost",others="unknown"}[10m])
                  and ignoring (alertstate) ALERTS{alertname="SiteLost",others="unknown"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="PostgresArchiverFailing",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 90s
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: "{{ $labels.pg_cluster }}/{{ $labels.member }}: no WAL archived for {{ $value | humanizeDuration }}"
          description: >-
            Attempts to archive WAL fail or hang, and none has succeeded since. Restores cannot go beyond that point, and
            pg_wal grows until the disk is full, which stops the leader. Fix the error in PostgreSQL's log, and delete
            nothing in pg_wal.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PostgresArchiverFailing.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresArchiverFailing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Services that are monitored (ha_look_interval_seconds is always present) but whose state is unknown. A route that has
      # never admitted the exporter is a ticket. An exporter that monitors only standbys cannot judge writes. That is
      # expected as long as a standby responds.
      - record: postgres:without_verdict
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            ha_look_interval_seconds{service=~"postgres|postgres_r.",exported_service=""}
          )
          unless max by (namespace, env, environment, team, service, scope) (
            ha_service_up{service=~"postgres.*",exported_service=""} and present_over_time(ha_service_up[89s])
          )
          unless on (namespace, env, environment, team, service, scope) (
            label_replace(
              label_replace(
                max by (namespace, env, environment, team, pg_cluster) (postgres_ha_leader_elsewhere) == 1
                and on (namespace, env, environment, team, pg_cluster) (
                  max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                    postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])
                  ) == 1
                ),
                "scope", "$1", "pg_cluster", "(.+)"
              ),
              "service", "postgres", "", ""
            )
            or label_replace(
              ha_cause_info{cause="route_unverified",who=~"write.+",exported_service=""},
              "service", "postgres_rw", "", ""
            )
            or label_replace(
              ha_cause_info{cause="route_unverified",who=~"read.+",exported_service=""},
              "service", "postgres_ro", "", ""
            )
          )

      # The states of the members that do not respond.
      - record: postgres:unseen_members:count
        expr: >-
          count by (namespace, env, environment, team, pg_cluster, state) (
            max by (namespace, env, environment, team, pg_cluster, member, state) (
              postgres_ha_member_state{state!~"primary|read_only|standby"}
            ) == 1
          )

      # When the fault began, also if its alert is held back.
      - record: postgres:since_timestamp_seconds:postgres_nobody_looking
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * (
                    max by (namespace, env, environment, team, scope) (postgres:without_verdict)
                    unless on (namespace, env, environment, team, scope) (
                      ha_cause_level_info{cause_alert="PostgresDataLost",cause=~"role_gone|size_collapsed",exported_service=""}
                      and present_over_time(ha_cause_level_info[89s])
                      unless on (namespace, env, environment, team, scope)
                        ha_cause_level_info{cause_alert="PostgresNobodyLooking",exported_service=""}
                    )
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(postgres:since_timestamp_seconds:postgres_nobody_looking[2m])
            ) >= 1e9
          )

      # An outage would go unnoticed. PostgresDataLost reports a leader that has lost the exporter's database.
      - alert: PostgresNobodyLooking
        expr: >-
          max by (namespace, env, environment, team, scope) (
            postgres:without_verdict and present_over_time(postgres:without_verdict[89s])
          )
          unless on (namespace, env, environment, team, scope) (
            (
              ha_cause_level_info{cause_alert="PostgresDataLost",cause=~"role_gone|size_collapsed",exported_service=""}
              and present_over_time(ha_cause_level_info[89s])
              unless on (namespace, env, environment, team, scope)
                ha_cause_level_info{cause_alert="PostgresNobodyLooking",exported_service=""}
            )
            or (
              label_join(
                ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain)",alertstate="firing"},
                "scope", "", "pg_cluster"
              )
              unless on (namespace, env, environment, team, scope)
                ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"}
            )
            or (
              label_join(
                ha_cause_info{cause="site_silent",exported_service=""} and present_over_time(ha_cause_info[89s]),
                "target_site", "", "who"
              )
              and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLinkDown"}
              unless on (namespace, env, environment, team, scope)
                ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"}
            )
          )
          unless (
            (
              abs(
                postgres:since_timestamp_seconds:postgres_nobody_looking
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  (
                    (
                      time()
                      - (
                        ha_open_outage_seconds{service="site",exported_service=""}
                        < clamp_max(ha_rto_objective_seconds{exported_service=""}, 300) - 30
                      )
                    )
                    and on (namespace, env, environment, team) ALERTS{alertname="SiteFailoverAwaited"}
                  )
                  or (
                    min_over_time(ALERTS_FOR_STATE{alertname="SiteLost",others="unknown"}[10m])
                    and ignoring (alertstate) ALERTS{alertname="SiteLost",others="unknown"}
                  )
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: {{ if printf
            "postgres_ha_leader_elsewhere{pg_cluster=%q,namespace=%q,env=%q,environment=%q,team=%q} == 1 unless on
            (pg_cluster)
            postgres_ha_member_state{state!~'refused|timeout|unreachable|starting',namespace=%q,env=%q,environment=%q,team=%q}
            == 1" $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env
            $labels.environment $labels.team | query }}the standby is down{{ else }}unknown state of{{ range $i, $unknown :=
            printf "postgres:without_verdict{scope=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.scope
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "service" }}{{ if $i }}
            and{{ end }} {{ $unknown.Labels.service | reReplaceAll "postgres_rw" "the write port" | reReplaceAll
            "postgres_ro" "the read port" }}{{ end }}{{ end }}{{ with printf "group by (cause, who, is)
            (ha_cause_info{service='postgres',scope=%q,cause=~'denied|failing|full|limited|refused|silent|starting|unreachable',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'.+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.scope $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "who" | sortByLabel "cause" }}{{ with first .
            }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ else }}{{ range printf
            "postgres:unseen_members:count{pg_cluster=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.scope
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "state" }}; {{ .Value }} {{
            if eq .Value 1.0 }}member{{ else }}members{{ end }} {{ .Labels.state }}{{ end }}{{ end }}
          description: >-
            {{ if printf "postgres_ha_leader_elsewhere{pg_cluster=%q,namespace=%q,env=%q,environment=%q,team=%q} == 1 unless
            on (pg_cluster)
            postgres_ha_member_state{state!~'refused|timeout|unreachable|starting',namespace=%q,env=%q,environment=%q,team=%q}
            == 1" $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env
            $labels.environment $labels.team | query }}The exporter monitors only standbys, and none accepts its connections.
            Check on the standby's machine whether PostgreSQL runs, and read its log.{{ else }}The exporter runs, but would
            not notice a failure. The database may be healthy. The status page shows the error. Check the exporter's
            password, pg_hba.conf and the network.{{ end }}{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label
            "runbooks" }}runbooks/PostgresNobodyLooking.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresNobodyLooking.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # One exporter is enough, because lag and loss are known only to an exporter that polls both sites. The sites for whose
      # servers an exporter has no usable address.
      - alert: PostgresSiteNotMonitored
        expr: >-
          group by (namespace, env, environment, team, pg_cluster, target_site) (
            label_replace(
              label_replace(
                ha_cause_info{service="postgres",cause="site_not_monitored",exported_service=""}
                and present_over_time(ha_cause_info[89s]),
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "target_site", "$1", "who", "site (.+)"
            )
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|SplitBrain|NobodyLooking)",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresSiteNotMonitored",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, target_site) (
            ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="PostgresSiteNotMonitored",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, pg_cluster, target_site) (
            ALERTS{alertname="PostgresSiteWithoutStandby",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster, target_site)
              ALERTS{alertname="PostgresSiteNotMonitored",alertstate="firing"}
          )
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: an exporter cannot poll the servers of site {{ $labels.target_site }}{{ with printf
            "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresSiteNotMonitored',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
          description: >-
            Their lag or failure may go unnoticed. Each server needs an address that no other site uses, and that the
            exporters of all sites can reach. The status page says what to do.{{ with query "sentinel:links{runbooks!=''}" }}
            {{ first . | label "runbooks" }}runbooks/PostgresSiteNotMonitored.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresSiteNotMonitored.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The exporters on a site that is lost or cut off. The alert on that site covers them for a day.
      - record: postgres:exporters_out_of_reach
        expr: >-
          count by (namespace, env, environment, team, job, instance) (
            label_replace(up{job="postgres-ha"}, "exporter_host", "$1", "instance", "(.+):[0-9]+")
            and on (namespace, env, environment, team, exporter_host) (
              label_replace(last_over_time(site_observer_info[1d]), "exporter_host", "$1", "instance", "(.+):[0-9]+")
              and on (namespace, env, environment, team, target_site)
                ALERTS{alertname=~"SiteLost|SiteLinkDown|SiteStandbyNotReady"}
              unless on (namespace, env, environment, team, target_site) (
                site_observer_info and present_over_time(site_observer_info[89s])
              )
            )
          )

      # Without an exporter, an outage would go unnoticed. The rule reads postgres_ha_replication_lag_objective_seconds only
      # to recognise the exporter, so another program in this job does not replace it. An environment needs an exporter if it
      # has a target in this job, or had an exporter in any job within the last day. If the same job and instance now respond
      # with other environment labels, the exporter was only relabelled, and the old environment does not page. It does page
      # if a target with that job and instance is down, or if several environments have used that address at once.
      # Thresholds: postgres:shared_address_seconds = 900.
      - alert: PostgresNoExporter
        expr: >-
          label_replace(
            (
              group by (namespace, env, environment, team) (
                last_over_time(postgres_ha_replication_lag_objective_seconds[1d])
                unless on (job, instance) (
                  postgres_ha_replication_lag_objective_seconds
                  unless on (job, instance) (
                    up == 0
                    or (
                      (
                        300
                        * count_over_time(
                          (count by (job, instance) (group by (namespace, env, environment, team, job, instance) (postgres_ha_replication_lag_objective_seconds)) > 1)[1d:5m]
                        )
                      ) > 900
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team) (
                postgres_ha_replication_lag_objective_seconds
                or (
                  sentinel_exporter_build_info{job="postgres-ha"}
                  and on (namespace, env, environment, team, job, instance)
                    last_over_time(postgres_ha_replication_lag_objective_seconds[1d])
                )
              )
            )
            or (
              group by (namespace, env, environment, team) (up{job="postgres-ha"})
              unless on (namespace, env, environment, team) (
                up{job="postgres-ha"} == 1 or postgres_ha_replication_lag_objective_seconds
              )
            )
            or (absent(up{job="postgres-ha"}) unless on () last_over_time(postgres_ha_replication_lag_objective_seconds[1d])),
            "job", "postgres-ha", "", ""
          )
          unless (
            (
              count by (namespace, env, environment, team, job) (postgres:exporters_out_of_reach)
              == count by (namespace, env, environment, team, job) (up{job="postgres-ha"})
            )
            unless on (namespace, env, environment, team, job) ALERTS{alertname="PostgresNoExporter",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: all
          job: postgres-ha
        annotations:
          summary: "postgres-ha: no exporter responds"
          description: >-
            Prometheus cannot scrape any exporter of this kind, or has no target for it. PostgreSQL is not monitored, and no
            other alert of this rule file can fire. Start the exporter, which also serves the runbook.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/PostgresNoExporter.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresNoExporter.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The newest change of leader that any exporter reports, with its names. An exporter that missed the change dates it
      # later, so one that observed it takes precedence, and has a minute in which to be scraped.
      - record: postgres:last_failover_timestamp_seconds
        expr: >-
          topk by (namespace, env, environment, team, service, scope) (
            1,
            max by (namespace, env, environment, team, service, scope, from, to, kind) (
              (
                ha_last_failover_info{service="postgres",exported_service=""}
                * ignoring (from, to, kind) group_left () (
                  (
                    ha_last_failover_timestamp_seconds{service="postgres",exported_service=""}
                    - on (namespace, env, environment, team, job, instance) group_left ()
                      max by (namespace, env, environment, team, job, instance) (
                        sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                      )
                  )
                  or ha_last_failover_timestamp_seconds{service="postgres",exported_service=""}
                )
              )
              unless (
                (
                  ha_last_failover_info{service="postgres",kind="unseen",exported_service=""}
                  and on (namespace, env, environment, team, scope, from, to)
                    ha_last_failover_info{service="postgres",kind!="unseen",exported_service=""}
                )
                or (
                  ha_last_failover_info{kind="unseen",exported_service=""}
                  unless ha_last_failover_info{exported_service=""} offset 1m
                )
              )
            )
          )

      # A crash drops every session, even if the recovery is too quick to count as an outage. The rule subtracts instead of
      # using increase(), which extrapolates. Thresholds: postgres:event_window_seconds = 3600.
      - record: postgres:crashes:increase1h
        expr: >-
          max by (namespace, env, environment, team, service, scope, kind) (
            label_replace(
              label_replace(
                (
                  postgres_ha_incidents_total{kind="in_place_recovery"}
                  - min_over_time(postgres_ha_incidents_total{kind="in_place_recovery"}[1h])
                )
                and (
                  (
                    time()
                    - (
                      (
                        postgres_ha_last_incident_timestamp_seconds
                        - on (namespace, env, environment, team, job, instance) group_left ()
                          max by (namespace, env, environment, team, job, instance) (
                            sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                          )
                      )
                      or postgres_ha_last_incident_timestamp_seconds
                    )
                  ) < 3600
                ),
                "scope", "$1", "pg_cluster", "(.+)"
              ),
              "service", "postgres", "", ""
            )
          )

      # A switchover is intended. It raises no alert, and does not end the alert of an earlier failover. Thresholds:
      # postgres:event_window_seconds = 3600.
      - alert: PostgresFailover
        expr: >-
          (
            time()
            - topk by (namespace, env, environment, team, service, scope) (
              1,
              max_over_time(postgres:last_failover_timestamp_seconds{kind!="switchover"}[1h])
            )
          ) < 3600
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: {{ $labels.to }} took over from {{ $labels.from }} ({{ $labels.kind }}) at {{ (printf
            "vector(time() - %f)" $value | query | first | value | toTime).Format "15:04" }} UTC{{ range printf
            "max(ha_change_outage_seconds{namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} unless
            (ha_change_lost_low_seconds{namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} unless
            ha_change_lost_seconds{namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}) and ignoring (from, to,
            kind) topk(1,
            ha_change_timestamp_seconds{service='postgres',scope=%q,to=%q,kind=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}))"
            $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env $labels.environment
            $labels.team $labels.namespace $labels.env $labels.environment $labels.team $labels.scope $labels.to $labels.kind
            $labels.namespace $labels.env $labels.environment $labels.team | query }}; downtime {{ .Value | humanizeDuration
            }}{{ end }}{{ range printf
            "max(ha_change_lost_seconds{namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} and ignoring (from,
            to, kind) topk(1,
            ha_change_timestamp_seconds{service='postgres',scope=%q,to=%q,kind=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}))"
            $labels.namespace $labels.env $labels.environment $labels.team $labels.scope $labels.to $labels.kind
            $labels.namespace $labels.env $labels.environment $labels.team | query }}; estimated loss of writes {{ .Value |
            humanizeDuration }}{{ end }}
          description: >-
            The leader has changed, and no planned switchover was observed{{ range printf "group by (cause, who, is)
            (ha_cause_info{service='postgres',scope=%q,cause=~'demoted',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{
            with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. Find out why, and whether the old leader follows
            the new one.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresFailover.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Thresholds: postgres:repeated_crashes = 3.
      - alert: PostgresLeaderCrashing
        expr: "(postgres:crashes:increase1h and present_over_time(postgres:crashes:increase1h[89s])) >= 3"
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: "{{ $labels.scope }}: the leader crashed {{ $value }} times within an hour"
          description: >-
            Each crash ended all sessions and their open transactions. PostgreSQL's log names the process that died.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresLeaderCrashing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: postgres-ha-normal-4
    interval: 15s
    rules:
      - record: postgres:end_timestamp_seconds
        expr: >-
          (
            ha_last_outage_end_timestamp_seconds{service=~"postgres.*",exported_service=""}
            - on (namespace, env, environment, team, job, instance) group_left ()
              max by (namespace, env, environment, team, job, instance) (
                sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
              )
          )
          or ha_last_outage_end_timestamp_seconds{service=~"postgres.*",exported_service=""}

      # How long the last outage can have been: the lowest sum of an upper bound and the width of its range. An exporter that
      # was blind for a part of it has a wide range or no upper bound, and so limits nothing.
      - record: postgres:outage_limit_seconds
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            (
              (
                2 * ha_last_outage_high_seconds{exported_service=""} - ha_last_outage_low_seconds{exported_service=""}
                or ha_last_outage_low_seconds{exported_service=""} + 1e9
              )
              and (
                (postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s]))
                >= on (namespace, env, environment, team, service, scope) group_left ()
                  max by (namespace, env, environment, team, service, scope) (
                    (postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s]))
                    - ha_last_outage_low_seconds{exported_service=""}
                  )
              )
            )
            or (
              0
              * (
                (
                  (
                    0
                    * (
                      count_over_time(ha_service_up{service=~"postgres.*",exported_service=""}[5m])
                      >= count_over_time(ha_look_interval_seconds{exported_service=""}[5m])
                    )
                  )
                  + on (namespace, env, environment, team, job, instance) group_left ()
                    max by (namespace, env, environment, team, job, instance) (
                      sentinel_exporter_start_time_seconds - sentinel_exporter_time_seconds
                      + timestamp(sentinel_exporter_time_seconds)
                    )
                )
                < on (namespace, env, environment, team, service, scope) group_left ()
                  max by (namespace, env, environment, team, service, scope) (
                    (postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s]))
                    - ha_last_outage_low_seconds{exported_service=""}
                  )
              )
            )
          )

      # The highest lower bound within that limit. An exporter with a broken network path reports more. Thresholds:
      # postgres:same_failure_seconds = 15, postgres:event_window_seconds = 3600, postgres:freshness_seconds = 90.
      - record: postgres:last_outage_low_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            (
              (
                (
                  (postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s]))
                  - on (namespace, env, environment, team, scope) group_left ()
                    max by (namespace, env, environment, team, scope) (
                      last_over_time(postgres:site_lost_timestamp_seconds[1m])
                    )
                ) >= 0
                < ha_last_outage_low_seconds{exported_service=""} - 15
              )
              or ha_last_outage_low_seconds{exported_service=""}
            )
            and time() - (postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s])) < 3600
            unless (
              ha_last_outage_low_seconds{exported_service=""}
              > on (namespace, env, environment, team, service, scope) group_left () (
                postgres:outage_limit_seconds and present_over_time(postgres:outage_limit_seconds[89s])
              )
            )
          )
          unless on (namespace, env, environment, team, service, scope) (
            (
              (
                (postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s]))
                <= on (namespace, env, environment, team, scope) group_left ()
                  max by (namespace, env, environment, team, scope) (
                    (
                      max_over_time(postgres:behind_link[65m])
                      unless (
                        max_over_time(postgres:behind_link[65m])
                        < last_over_time(postgres:site_lost_timestamp_seconds[1m]) + 180
                      )
                    ) + 90
                  )
              )
              and on (namespace, env, environment, team) last_over_time(ALERTS{alertname="SiteLinkDown"}[65m])
            )
            or (
              ha_last_outage_low_seconds{service=~"postgres.*",exported_service=""} > 90
              and on (namespace, env, environment, team) last_over_time(ALERTS{alertname="SiteLinkDown"}[1d])
              and on (namespace, env, environment, team, service, scope) (
                count by (namespace, env, environment, team, service, scope) (ha_look_interval_seconds{exported_service=""})
                > 1
              )
              unless on (namespace, env, environment, team, service, scope)
                max_over_time(ha_open_outage_seconds{service=~"postgres.*",exported_service=""}[65m])
            )
          )

      # The end of the last outage, if that was within the objective. The rule waits until all exporters were scraped. Only
      # writes have an objective. The read port is down after every failover in a cluster of two, which PostgresReadRouteDown
      # reports.
      - record: postgres:acceptable_outage_end_timestamp_seconds
        expr: >-
          (
            max by (namespace, env, environment, team, service, scope) (
              postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s])
            )
            < time() - 90
          )
          and (
            (postgres:outage_limit_seconds and present_over_time(postgres:outage_limit_seconds[89s]))
            <= max by (namespace, env, environment, team, service, scope) (
              ha_rto_objective_seconds{service=~"postgres|postgres_rw",exported_service=""}
            )
          )

      # The last outage, unless it has proved to be within the objective. The exporter that proved this may restart or be
      # removed, and the remaining one may have been cut off from the service for longer.
      - record: postgres:reportable_outage_seconds
        expr: >-
          postgres:last_outage_low_seconds and present_over_time(postgres:last_outage_low_seconds[89s])
          unless (
            max by (namespace, env, environment, team, service, scope) (
              postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s])
            )
            < max_over_time(postgres:acceptable_outage_end_timestamp_seconds[65m]) + 5
          )

      # When an outage ended that was too long, once all exporters were scraped. A later, shorter outage replaces it in the
      # exporters' series. Only writes have an objective. The read port is down after every failover in a cluster of two,
      # which PostgresReadRouteDown reports.
      - record: postgres:missed_outage_end_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            postgres:end_timestamp_seconds and present_over_time(postgres:end_timestamp_seconds[89s])
          )
          and (
            max by (namespace, env, environment, team, service, scope) (
              ha_rto_objective_seconds{service=~"postgres|postgres_rw",exported_service=""}
            )
            < (postgres:reportable_outage_seconds and present_over_time(postgres:reportable_outage_seconds[89s]))
            < postgres:reportable_outage_seconds offset 90s
          )

      # It waits while a promotion is asked for, because a site that returns may prove that its leader never stopped. Only
      # writes have an objective. The read port is down after every failover in a cluster of two, which PostgresReadRouteDown
      # reports. Thresholds: postgres:event_window_seconds = 3600.
      - alert: PostgresRtoMissed
        expr: >-
          max by (namespace, env, environment, team, scope) (
            (
              min by (namespace, env, environment, team, service, scope) (
                postgres:witnessed_outage_seconds and present_over_time(postgres:witnessed_outage_seconds[89s])
              )
              > max by (namespace, env, environment, team, service, scope) (
                ha_rto_objective_seconds{service=~"postgres|postgres_rw",exported_service=""}
              )
            )
            or (
              (postgres:reportable_outage_seconds and present_over_time(postgres:reportable_outage_seconds[89s]))
              > max by (namespace, env, environment, team, service, scope) (
                ha_rto_objective_seconds{service=~"postgres|postgres_rw",exported_service=""}
              )
            )
            or (
              max_over_time(postgres:reportable_outage_seconds[1h])
              and time() - max_over_time(postgres:missed_outage_end_timestamp_seconds[1h]) < 3600
            )
          )
          unless on (namespace, env, environment, team, scope) (
            ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"}
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="PostgresRtoMissed",alertstate="firing"}
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: clients could not write for at least {{ $value | humanizeDuration }}, longer than the
            objective
          description: >-
            An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective. If it is ongoing,
            follow PostgresNoLeader or the alert on the route. This alert is for reporting.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresRtoMissed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The proven loss of the last change of leader, or of a discarded history. The next change replaces it in the
      # exporter's series. Thresholds: postgres:event_window_seconds = 3600.
      - record: postgres:lost_bytes:low
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, kind) (
            label_replace(
              label_replace(
                ha_last_failover_lost_low_bytes{service="postgres",exported_service=""}
                and (
                  (
                    time()
                    - (
                      (
                        ha_last_failover_timestamp_seconds{exported_service=""}
                        - on (namespace, env, environment, team, job, instance) group_left ()
                          max by (namespace, env, environment, team, job, instance) (
                            sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                          )
                      )
                      or ha_last_failover_timestamp_seconds{exported_service=""}
                    )
                  ) < 3600
                ),
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "kind", "failover", "", ""
            )
            or (
              postgres_ha_last_incident_lost_low_bytes
              and (
                (
                  time()
                  - (
                    (
                      postgres_ha_last_incident_timestamp_seconds
                      - on (namespace, env, environment, team, job, instance) group_left ()
                        max by (namespace, env, environment, team, job, instance) (
                          sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                        )
                    )
                    or postgres_ha_last_incident_timestamp_seconds
                  )
                ) < 3600
              )
            )
          )

      # Thresholds: postgres:event_window_seconds = 3600.
      - record: postgres:lost_seconds:low
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, kind) (
            label_replace(
              label_replace(
                ha_last_failover_lost_low_seconds{service="postgres",exported_service=""}
                and (
                  (
                    time()
                    - (
                      (
                        ha_last_failover_timestamp_seconds{exported_service=""}
                        - on (namespace, env, environment, team, job, instance) group_left ()
                          max by (namespace, env, environment, team, job, instance) (
                            sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                          )
                      )
                      or ha_last_failover_timestamp_seconds{exported_service=""}
                    )
                  ) < 3600
                ),
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "kind", "failover", "", ""
            )
            or (
              postgres_ha_last_incident_lost_low_seconds
              and (
                (
                  time()
                  - (
                    (
                      postgres_ha_last_incident_timestamp_seconds
                      - on (namespace, env, environment, team, job, instance) group_left ()
                        max by (namespace, env, environment, team, job, instance) (
                          sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                        )
                    )
                    or postgres_ha_last_incident_timestamp_seconds
                  )
                ) < 3600
              )
            )
          )

      - record: postgres:loss_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, kind) (
            label_replace(
              label_replace(
                (
                  (
                    ha_last_failover_timestamp_seconds{service="postgres",exported_service=""}
                    - on (namespace, env, environment, team, job, instance) group_left ()
                      max by (namespace, env, environment, team, job, instance) (
                        sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                      )
                  )
                  or ha_last_failover_timestamp_seconds{service="postgres",exported_service=""}
                )
                and (
                  ha_last_failover_lost_low_bytes{exported_service=""} > 0
                  or ha_last_failover_lost_low_seconds{exported_service=""} > 0
                ),
                "pg_cluster", "$1", "scope", "(.+)"
              ),
              "kind", "failover", "", ""
            )
            or (
              (
                (
                  postgres_ha_last_incident_timestamp_seconds
                  - on (namespace, env, environment, team, job, instance) group_left ()
                    max by (namespace, env, environment, team, job, instance) (
                      sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                    )
                )
                or postgres_ha_last_incident_timestamp_seconds
              )
              and (
                postgres_ha_last_incident_lost_low_bytes > 0 or postgres_ha_last_incident_lost_low_seconds > 0
                or postgres_ha_incidents_total{kind="timeline_regression"}
              )
            )
          )

      # The largest loss of the last hour. Thresholds: postgres:event_window_seconds = 3600.
      - record: postgres:lost_bytes:max1h
        expr: >-
          max_over_time(postgres:lost_bytes:low[1h]) and time() - max_over_time(postgres:loss_timestamp_seconds[1h]) < 3600

      # Thresholds: postgres:event_window_seconds = 3600.
      - record: postgres:lost_seconds:max1h
        expr: >-
          max_over_time(postgres:lost_seconds:low[1h]) and time() - max_over_time(postgres:loss_timestamp_seconds[1h]) < 3600

      - record: postgres:lost_seconds:missed
        expr: >-
          (postgres:lost_seconds:max1h and present_over_time(postgres:lost_seconds:max1h[89s]))
          > on (namespace, env, environment, team, pg_cluster) group_left ()
            max by (namespace, env, environment, team, pg_cluster) (
              label_join(ha_rpo_objective_seconds{service="postgres",exported_service=""}, "pg_cluster", "", "scope")
            )

      # The next backup or rewind may replace the last copy. A failover to an older timeline is reported once, as a timeline
      # regression. The alert on an older copy ends when the exporter stops reporting it. Data that is gone, and neither
      # restored nor accepted, for each database. Its amount is unknown, so the value is 0. An older timeline became the
      # leader again. That proves a loss even if its amount is unknown. Thresholds: postgres:event_window_seconds = 3600.
      - alert: PostgresDataLost
        expr: >-
          (
            (postgres:lost_bytes:max1h and present_over_time(postgres:lost_bytes:max1h[89s])) > 0
            unless (
              max_over_time(postgres:loss_timestamp_seconds{kind="failover"}[1h])
              <= on (namespace, env, environment, team, pg_cluster) group_left ()
                max by (namespace, env, environment, team, pg_cluster) (
                  max_over_time(postgres:loss_timestamp_seconds{kind="timeline_regression"}[1h])
                )
            )
            unless (
              postgres:lost_bytes:max1h{kind="older_data"}
              unless on (namespace, env, environment, team, pg_cluster)
                label_replace(
                  ha_cause_level_info{cause="older_data",exported_service=""},
                  "pg_cluster", "$1", "scope", "(.+)"
                )
            )
          )
          or (
            0
            * group by (namespace, env, environment, team, pg_cluster, kind, who) (
              label_replace(label_replace(label_replace(
                ha_cause_level_info{cause_alert="PostgresDataLost",cause!="writes_lost",exported_service=""}
                and present_over_time(ha_cause_level_info[89s]), "pg_cluster", "$1", "scope", "(.+)"),
                "kind", "$1", "cause", "(.+)"), "who", "$1", "who", "(database .+)|.*"
              )
            )
          )
          or (
            0
            * (
              (
                time()
                - (
                  postgres:loss_timestamp_seconds{kind="timeline_regression"}
                  and present_over_time(postgres:loss_timestamp_seconds[89s])
                )
              ) < 3600
            )
          )
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: all
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: {{ if gt $value 0.0 }}at least {{ $value | humanize1024 }}B of WAL was lost{{ if eq
            $labels.kind "failover" }} (failover){{ end }}{{ if eq $labels.kind "in_place_recovery" }} (crash){{ end }}{{ if
            eq $labels.kind "restart" }} (restart){{ end }}{{ if eq $labels.kind "demotion" }} (demotion){{ end }}{{ if eq
            $labels.kind "split_brain" }} (split brain){{ end }}{{ if eq $labels.kind "older_data" }} (older data came
            back){{ end }}{{ if eq $labels.kind "timeline_regression" }} (an older timeline became the leader again){{ end
            }}{{ range printf
            "postgres:lost_seconds:missed{pg_cluster=%q,kind=%q,namespace=%q,env=%q,environment=%q,team=%q}"
            $labels.pg_cluster $labels.kind $labels.namespace $labels.env $labels.environment $labels.team | query }}, {{
            .Value | humanizeDuration }} of writes and more than the objective allows{{ end }}{{ else }}data is missing{{ if
            $labels.who }}{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresDataLost',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.who $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{
            .Labels.is }}{{ end }}{{ end }}{{ else }}{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresDataLost',cause=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.kind $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{
            .Labels.is }}{{ end }}{{ end }}{{ end }}{{ if eq $labels.kind "timeline_regression" }}: an older timeline became
            the leader again{{ end }}{{ end }}
          description: >-
            A former leader, a standby, the previous volume or a backup may have the only copy. Do not start, rewind, clone
            or replace any of them before you have saved its data, as the runbook describes. If missing data is intended, the
            status page has the values for accept_data_loss (this time) and transient (for good).{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/PostgresDataLost.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresDataLost.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # It does not wait, because the next rotation of the backups may remove the last copy.
      - alert: PostgresDataMayBeLost
        expr: >-
          group by (namespace, env, environment, team, scope) (
            ha_cause_level_info{cause_alert="PostgresDataMayBeLost",exported_service=""}
            and present_over_time(ha_cause_level_info[89s])
          )
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: data may be lost{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresDataMayBeLost',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
          description: >-
            The exporter cannot tell whether that is intended. Keep the backups until the data's owner has confirmed it. The
            status page has the sizes, and the values for accept_data_loss (this time) and transient (for good).
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresDataMayBeLost.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: postgres-ha-tickets
    interval: 30s
    rules:
      - record: postgres:read_port_site
        expr: >-
          (
            group by (namespace, env, environment, team, pg_cluster, target_site) (
              postgres_ha_route_state_seconds_total{route="ro"}
            )
            and on (namespace, env, environment, team, pg_cluster, target_site) postgres_ha_member_writable == 1
          )
          or on (namespace, env, environment, team, pg_cluster)
            group by (namespace, env, environment, team, pg_cluster, target_site) (
              postgres_ha_route_state_seconds_total{route="ro"}
            )

      # The port on the leader's site counts, if it has one. A port that was lost with its site is a detail of SiteDown. The
      # service is down if no exporter sees it up. The value is the shortest outage that one of them reports.
      - alert: PostgresReadRouteDown
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            ha_open_outage_seconds{service="postgres_ro",exported_service=""}
            and present_over_time(ha_open_outage_seconds[89s])
          )
          and (
            max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service="postgres_ro",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 0
          )
          and (postgres:routes_at_fault{service="postgres_ro"} and present_over_time(postgres:routes_at_fault[89s]))
          unless on (namespace, env, environment, team, scope) label_join(
            postgres:read_port_site and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLost"},
            "scope", "", "pg_cluster"
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: the read port{{ with printf
            "postgres:read_port_site{pg_cluster=%q,target_site!='local',namespace=%q,env=%q,environment=%q,team=%q}"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} on site {{ first . |
            label "target_site" }}{{ end }} has not led to a standby for {{ $value | humanizeDuration }}
          description: >-
            New sessions through the read port fail or reach the primary. Writes are unaffected. Usually no standby is
            healthy: check for a missing standby first, then check HAProxy.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresReadRouteDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Candidates on the leader's site, if it should have more than one member or if members of other sites are eligible.
      - alert: PostgresStandbyMissing
        expr: >-
          (
            (
              (
                (
                  max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_expected_members)
                  - (postgres:healthy_members:count and present_over_time(postgres:healthy_members:count[89s]))
                ) > 0
              )
              and on (namespace, env, environment, team, pg_cluster) (
                max by (namespace, env, environment, team, pg_cluster) (
                  label_join(
                    ha_service_up{service="postgres",exported_service=""} and present_over_time(ha_service_up[89s]),
                    "pg_cluster", "", "scope"
                  )
                ) == 1
              )
              unless postgres:sites_without_standby
              unless (
                (
                  max by (namespace, env, environment, team, pg_cluster, target_site) (
                    postgres_ha_patroni_failover_candidates
                    and present_over_time(postgres_ha_patroni_failover_candidates[89s])
                  )
                  and on (namespace, env, environment, team, pg_cluster, target_site) (
                    (postgres_ha_member_writable and present_over_time(postgres_ha_member_writable[89s])) == 1
                  )
                  and on (namespace, env, environment, team, pg_cluster, target_site) (
                    postgres:sites_expecting_standby
                    or (
                      postgres_ha_expected_members
                      and on (namespace, env, environment, team, pg_cluster) (
                        postgres:own_replicas
                        unless on (namespace, env, environment, team, pg_cluster) (
                          postgres:sites_without_standby and present_over_time(postgres:sites_without_standby[89s])
                        )
                      )
                    )
                  )
                ) == 0
              )
            )
            * on (namespace, env, environment, team, pg_cluster) group_left (failed_machine)
              topk by (namespace, env, environment, team, pg_cluster) (
                1,
                (
                  postgres:failed_machine:postgres_no_failover_candidate
                  and present_over_time(postgres:failed_machine:postgres_no_failover_candidate[89s])
                )
                or on (namespace, env, environment, team, pg_cluster)
                  group by (namespace, env, environment, team, pg_cluster) (postgres_ha_expected_members)
              )
          )
          unless on (namespace, env, environment, team, target_site) (
            ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="PostgresStandbyMissing",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: {{ $value }} {{ if eq $value 1.0 }}member is{{ else }}members are{{ end }} missing{{ if
            ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{ end }}{{ with printf "group by (cause, who,
            is) (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresStandbyMissing',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'diverged|data_old',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})" $labels.pg_cluster $labels.namespace
            $labels.env $labels.environment $labels.team $labels.pg_cluster $labels.namespace $labels.env $labels.environment
            $labels.team | query | sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ .
            }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Fewer members than expected respond, follow the leader and share its history. Find out which member is missing,
            and why it does not follow.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresStandbyMissing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PostgresHaproxyMismatch
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site, member, haproxy, proxy, server) (
            postgres_ha_condition{condition="PostgresHaproxyMismatch"} and present_over_time(postgres_ha_condition[89s])
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: HAProxy's {{ $labels.proxy }}/{{ $labels.server }} disagrees with the role that {{
            $labels.member }} reports over SQL
          description: >-
            HAProxy sends sessions to a member with the wrong role, or none to a member with the right one. Its health check
            has disagreed with SQL for more than a minute.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresHaproxyMismatch.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PostgresReloadFailed
        expr: >-
          max by (namespace, env, environment, team, job, instance) (sentinel_exporter_config_last_reload_successful) == 0
          and on (namespace, env, environment, team, job, instance) postgres_ha_replication_lag_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter rejected its new configuration"
          description: The exporter keeps running with the old configuration. Its log names file, line and key.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresReloadFailed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: ExporterInternalErrors
        expr: >-
          (
            sum by (namespace, env, environment, team, job, instance) (increase(sentinel_exporter_internal_errors_total[5m]))
            > 0
          )
          and on (namespace, env, environment, team, job, instance) postgres_ha_replication_lag_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter has internal errors"
          description: >-
            A bug makes a poll, forecast or request fail, which can hide a fault. The exporter's log has the details.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ExporterInternalErrors.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: ExporterSamplesDropped
        expr: >-
          (
            sum by (namespace, env, environment, team, job, instance) (
              increase(sentinel_exporter_collector_samples_dropped_total[5m])
            ) > 0
          )
          and on (namespace, env, environment, team, job, instance) postgres_ha_replication_lag_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter drops samples that exceed its limit"
          description: Alerts that need the dropped series cannot fire. The exporter's status page names their source.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ExporterSamplesDropped.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: postgres-ha-slow
    interval: 1m
    rules:
      # When an exporter last reported that the service would survive the loss of this part, machine or site. Each active
      # server has its own history, because a weakness that only moves with the active role is not new. Thresholds:
      # postgres:freshness_seconds = 90.
      - record: postgres:survivable_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope, by, gone, holder) (
            (timestamp(ha_without{service="postgres",after=~"works|takes_over",exported_service=""}) > time() - 90)
            * on (namespace, env, environment, team, job, instance, service, scope) group_left (holder)
              topk by (namespace, env, environment, team, job, instance, service, scope) (
                1,
                ha_active{service="postgres",exported_service=""} == 1
                or on (namespace, env, environment, team, job, instance, service, scope)
                  group by (namespace, env, environment, team, job, instance, service, scope) (
                    ha_without{service="postgres",exported_service=""}
                  )
              )
          )
          or last_over_time(postgres:survivable_timestamp_seconds[5m])

      # A successor with a breaking difference is never intended, so it counts however long it has been so. Thresholds:
      # postgres:freshness_seconds = 90, postgres:weakened_window_seconds = 86400.
      - record: postgres:new_weakness:fresh
        expr: >-
          group by (namespace, env, environment, team, service, scope, by, gone) (
            (
              (
                ha_without{service="postgres",after=~"by_hand|down",exported_service=""}
                and present_over_time(ha_without[89s])
              )
              * on (namespace, env, environment, team, job, instance, service, scope) group_left (holder)
                topk by (namespace, env, environment, team, job, instance, service, scope) (
                  1,
                  ha_active{service="postgres",exported_service=""} == 1
                  or on (namespace, env, environment, team, job, instance, service, scope)
                    group by (namespace, env, environment, team, job, instance, service, scope) (
                      ha_without{service="postgres",exported_service=""}
                    )
                )
            )
            and on (namespace, env, environment, team, service, scope, by, gone, holder) (
              (postgres:survivable_timestamp_seconds and present_over_time(postgres:survivable_timestamp_seconds[89s]))
              < time() - 90
              > time() - 86400
            )
          )
          or (
            group by (namespace, env, environment, team, service, scope, by, gone) (
              ha_without{service="postgres",by="part",after=~"by_hand|down",exported_service=""}
              and present_over_time(ha_without[89s])
            )
            and on (namespace, env, environment, team, service, scope)
              ha_difference_info{service="postgres",effect="breaking",exported_service=""}
            and on (namespace, env, environment, team, service, scope, gone)
              label_replace(ha_active{service="postgres",exported_service=""} == 1, "gone", "$1", "holder", "(.+)")
            unless on (namespace, env, environment, team, service, scope, by, gone) (
              (postgres:survivable_timestamp_seconds and present_over_time(postgres:survivable_timestamp_seconds[89s]))
              >= time() - 90
            )
          )

      # When the fault began, also if its alert is held back.
      - record: postgres:since_timestamp_seconds:postgres_weakened
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * (
                    count by (namespace, env, environment, team, service, scope) (postgres:new_weakness:fresh)
                    and (
                      max by (namespace, env, environment, team, service, scope) (
                        ha_service_up{service=~"postgres.*",exported_service=""} and present_over_time(ha_service_up[89s])
                      ) == 1
                    )
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(postgres:since_timestamp_seconds:postgres_weakened[2m])
            ) >= 1e9
          )

      # Most causes have an alert of their own, which inhibits this one.
      - alert: PostgresWeakened
        expr: >-
          count by (namespace, env, environment, team, service, scope) (postgres:new_weakness:fresh)
          and (
            max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service=~"postgres.*",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 1
          )
          unless on (namespace, env, environment, team, scope) (
            label_join(
              ALERTS{alertname=~"Postgres(NoFailoverCandidate|StandbyMissing|SiteWithoutStandby|DcsWithoutQuorum|DcsAlarm|DcsMemberDown)|SiteLost",alertstate="firing"},
              "scope", "", "pg_cluster"
            )
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="PostgresWeakened",alertstate="firing"}
          )
          unless (
            (
              abs(
                postgres:since_timestamp_seconds:postgres_weakened
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  (
                    min_over_time(ALERTS_FOR_STATE{alertname="SiteLinkDown"}[10m])
                    and ignoring (alertstate) ALERTS{alertname="SiteLinkDown",alertstate="firing"}
                  ) - 60
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="PostgresWeakened",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: would no longer survive the loss of{{ range $i, $one := printf
            "postgres:new_weakness:fresh{scope=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.scope
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "gone" }}{{ if lt $i 3 }}{{
            if $i }} or{{ else }}{{ end }} {{ $one.Labels.gone }}{{ else if eq $i 3 }} or others{{ end }}{{ end }}
          description: >-
            The service is up. But if one of these parts failed now, it would be down or need a manual failover. That is new,
            or a successor differs from the active server. The status page shows the reason.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresWeakened.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PostgresDcsMemberDown
        expr: >-
          (
            max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_etcd_endpoints)
            - (postgres:etcd_healthy:count > 0)
          ) > 0
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: {{ $value }} etcd {{ if eq $value 1.0 }}member is{{ else }}members are{{ end }}
            unhealthy{{ if ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{ end }}
          description: >-
            etcd still has a quorum, but fewer healthy members than configured. Of three, one more failure makes Patroni's
            leader step down. Bring the member back before you change anything else.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresDcsMemberDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # max_slot_wal_keep_size may be below the objective, so a share of that limit counts as well. Thresholds:
      # postgres:slot_limit_ratio = 0.8.
      - alert: PostgresSlotRetention
        expr: >-
          (
            max by (namespace, env, environment, team, pg_cluster, target_site, member, slot) (
              postgres_ha_slot_retained_bytes
            )
            > on (namespace, env, environment, team, pg_cluster) group_left ()
              max by (namespace, env, environment, team, pg_cluster) (postgres_ha_slot_retained_objective_bytes)
          )
          or max by (namespace, env, environment, team, pg_cluster, target_site, member, slot) (
            postgres_ha_slot_retained_bytes > (postgres_ha_slot_retained_bytes + postgres_ha_slot_safe_bytes) * 0.8
          )
        for: 10m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: slot {{ $labels.slot }} holds back {{ $value | humanize1024 }}B of
            WAL
          description: >-
            The reader of this slot has stopped, or is too slow. pg_wal grows until the disk is full, or until the slot
            reaches its limit and is dropped; its standby must then be rebuilt.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresSlotRetention.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A transaction that other sessions keep waiting for counts at any age. Thresholds: postgres:blocked_clients_seconds =
      # 60.
      - alert: PostgresOldTransaction
        expr: >-
          (
            (
              time()
              - min by (namespace, env, environment, team, pg_cluster, target_site, member) (
                max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                  postgres_ha_oldest_transaction_start_timestamp_seconds
                )
                or label_replace(
                  max by (namespace, env, environment, team, pg_cluster, target_site, member) (
                    postgres_ha_oldest_prepared_transaction_start_timestamp_seconds
                  ),
                  "of", "prepared", "", ""
                )
              )
            )
            > on (namespace, env, environment, team, pg_cluster) group_left ()
              max by (namespace, env, environment, team, pg_cluster) (postgres_ha_oldest_transaction_objective_seconds)
          )
          or (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_lock_blocker_transaction_seconds or postgres_ha_lock_queue_seconds
            )
            unless on (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_lock_queue_seconds < 60
            )
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: a transaction has been open for {{ $value | humanizeDuration }}{{
            range printf "topk(1, postgres_ha_lock_blocker_pid{pg_cluster=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.pg_cluster $labels.namespace $labels.env $labels.environment $labels.team | query }}; {{ if .Value }}pid
            {{ printf "%.0f" .Value }} of {{ .Labels.application }}, {{ .Labels.state }}, {{ else }}a prepared transaction {{
            end }}holds a lock{{ range printf
            "max(postgres_ha_lock_blocker_transaction_seconds{pg_cluster=%q,member=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            .Labels.pg_cluster .Labels.member $labels.namespace $labels.env $labels.environment $labels.team | query }} ({{
            .Value | humanizeDuration }} old){{ end }}{{ else }}{{ end }}
          description: >-
            While it is open, VACUUM removes no row that has died since, tables bloat, and its locks remain. Usually a
            session is idle in transaction, or a prepared transaction was never committed. Find its owner before you end it.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresOldTransaction.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The limit follows autovacuum_freeze_max_age, because every database reaches that age in normal operation. Thresholds:
      # postgres:wraparound_margin_ratio = 0.5.
      - alert: PostgresWraparoundApproaching
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site, member, kind) (
            postgres_ha_wraparound_used_ratio
          )
          > max by (namespace, env, environment, team, pg_cluster, target_site, member, kind) (
            postgres_ha_wraparound_vacuum_ratio + (1 - postgres_ha_wraparound_vacuum_ratio) * 0.5
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: {{ $value | humanizePercentage }} of the {{ $labels.kind }} IDs
            are used
          description: >-
            VACUUM does not freeze old rows fast enough, or cannot. The server stops accepting writes just before 100%. Look
            for an old transaction or an abandoned replication slot, then vacuum the oldest tables.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresWraparoundApproaching.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Thresholds: postgres:sequence_used_ratio = 0.9.
      - alert: PostgresSequenceRunningOut
        expr: max by (namespace, env, environment, team, pg_cluster, sequence) (postgres_ha_sequence_used_ratio) >= 0.9
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: sequence {{ $labels.sequence }} has used {{ $value | humanizePercentage }} of its
            values
          description: >-
            Inserts fail at 100%. Plan to change the column and its sequence to bigint, which locks the table while it is
            rewritten.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresSequenceRunningOut.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PostgresPendingRestart
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site, member) (postgres_ha_patroni_pending_restart)
          == 1
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: info
          priority: P3
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: "{{ $labels.pg_cluster }}/{{ $labels.member }}: a restart is pending"
          description: >-
            A changed setting takes effect only after a restart, so members may run with different settings. The runbook has
            the order of the restarts.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresPendingRestart.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PostgresConnectionsNearLimit
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site, member) (
            postgres_ha_condition{condition="PostgresConnectionsNearLimit"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: {{ $value | humanizePercentage }} of the connections are in use{{
            with printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresConnectionsNearLimit',cause!='many_connections',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            or on ()
            ha_cause_info{service='postgres',scope=%q,cause=~'logins_refused',cause!='many_connections',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.namespace $labels.env $labels.environment $labels.team $labels.pg_cluster
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" | sortByLabel "cause"
            }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Reserved connections do not count. At 100 % clients get "too many clients". Find out which application holds
            them, and in which state.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresConnectionsNearLimit.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PostgresPoolNearLimit
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site, member, application) (
            postgres_ha_condition{condition="PostgresPoolNearLimit"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: {{ $labels.application }} has {{ $value }} sessions, close to the
            limit of its pool
          description: >-
            When the pool is full, requests wait for a session. Look for sessions that are idle in transaction or wait for a
            lock before you enlarge the pool.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresPoolNearLimit.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PostgresFailoverPaused
        expr: >-
          max by (namespace, env, environment, team, pg_cluster, target_site) (
            postgres_ha_condition{condition="PostgresFailoverPaused"}
          )
        for: 1h
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}: Patroni{{ if ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{ end
            }} has been paused for an hour
          description: >-
            While Patroni is paused, it promotes no standby if the leader fails. It may not have been resumed after
            maintenance. The runbook says what to check first, because resuming rewinds a member that has diverged.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresFailoverPaused.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An exporter with a wrong clock reports an offset for every member, so another one may overrule it.
      - alert: PostgresClockOffset
        expr: >-
          min by (namespace, env, environment, team, pg_cluster, target_site, member) (
            postgres_ha_condition{condition="PostgresClockOffset"}
          ) >= 0
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: "{{ $labels.pg_cluster }}/{{ $labels.member }}: its clock is off by {{ $value | humanizeDuration }}"
          description: >-
            Timestamps of this server are wrong, which breaks schedules, token lifetimes and comparisons of logs. Check its
            time synchronisation. If all members are off, check the exporter's.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresClockOffset.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Members, routes and etcd that do not respond have their own alerts, and so has a site without a member.
      - alert: PostgresTargetSilent
        expr: >-
          min by (namespace, env, environment, team, collector, target) (
            postgres_ha_condition{condition="PostgresTargetSilent"}
          ) >= 0
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: >-
            {{ $labels.target }}: {{ $labels.collector }} {{ if match "pgbouncer" $labels.collector }}cannot be checked by{{
            else }}does not respond to{{ end }} any exporter
          description: >-
            {{ if match "pgbouncer" $labels.collector }}The exporter's status page shows the error.{{ else if eq
            $labels.collector "haproxy" }}The state of its servers is unknown.{{ else }}Its data are missing: Patroni's
            failover candidates and pause, or the phases of failovers. A Patroni that is down also cannot fail over.{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresTargetSilent.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Without Patroni, a role that lacks pg_monitor is only a note.
      - alert: PostgresDetailsHidden
        expr: >-
          min by (namespace, env, environment, team, pg_cluster, target_site, member) (
            postgres_ha_condition{condition="PostgresDetailsHidden"}
          ) >= 0
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.pg_cluster }}/{{ $labels.member }}: responds, but the exporter cannot read its statistics{{ with
            printf "group by (cause, who, is)
            (ha_cause_level_info{service='postgres',scope=%q,cause_alert=~'PostgresDetailsHidden',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pg_cluster $labels.member $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Leader, outages and lag are monitored, but some alerts cannot fire for this member. The status page shows the
            error.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresDetailsHidden.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # One of several exporters is down. If all are, PostgresNoExporter fires instead. In another job, an exporter is
      # recognised by its series of the last day.
      - alert: PostgresExporterDown
        expr: >-
          (
            (
              max by (namespace, env, environment, team, job, instance) (up{job="postgres-ha"}) == 0
              and on (namespace, env, environment, team, job) up{job="postgres-ha"} == 1
            )
            or (
              (
                max by (namespace, env, environment, team, job, instance) (
                  up
                  and on (namespace, env, environment, team, job, instance)
                    last_over_time(postgres_ha_replication_lag_objective_seconds[1d])
                ) == 0
              )
              and on (namespace, env, environment, team) postgres_ha_replication_lag_objective_seconds
            )
          )
          unless postgres:exporters_out_of_reach
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter does not respond"
          description: >-
            Another exporter still monitors the service, but only from its own site. The view of clients on this exporter's
            site is missing, and so is the state of the link from there.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresExporterDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An alert that begins to wait again and again may never fire, so it does not count.
      - record: postgres:active_alerts
        expr: >-
          group by (namespace, env, environment, team, scope, cause_alert, alertstate, severity) (
            label_join(
              label_replace(
                (
                  ALERTS{component="postgres",alertname!="PostgresNeedsAttention"}
                  unless ignoring (alertstate) (
                    changes(ALERTS_FOR_STATE{component="postgres",alertname!="PostgresNeedsAttention"}[8m]) > 0
                  )
                )
                or ALERTS{component="postgres",alertname!="PostgresNeedsAttention",alertstate="firing"},
                "scope", "$1", "pg_cluster", "(.+)"
              ),
              "cause_alert", "", "alertname"
            )
          )

      # When the fault began, also if its alert is held back.
      - record: postgres:cause_since_timestamp_seconds
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * group by (namespace, env, environment, team, scope, cause_alert) (
                    ha_cause_level_info{service=~"postgres.*",cause_level!="note",exported_service=""}
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(postgres:cause_since_timestamp_seconds[2m])
            ) >= 1e9
          )

      # A service that alternates between faults always has one, but each ends before its own alert fires. Any other fault
      # counts if neither its own alert is on its way, nor another one of its service fires. An outage within its objective
      # is no fault yet, nor is a blind exporter beside one that sees the service. A fault that began together with a page on
      # a whole site or exporter belongs to that page.
      - alert: PostgresNeedsAttention
        expr: >-
          label_replace(
            (
              (
                group by (namespace, env, environment, team, scope) (
                  ha_cause_level_info{cause_alert="PostgresNeedsAttention",exported_service=""}
                  and present_over_time(ha_cause_level_info[89s])
                )
                or (
                  group by (namespace, env, environment, team, scope) (
                    last_over_time(ha_cause_level_info{service=~"postgres.*",cause_level!="note",exported_service=""}[8m])
                    unless on (namespace, env, environment, team, scope, cause_alert) (
                      (
                        ha_cause_level_info{service=~"postgres.*",cause_level!="note",exported_service=""}
                        and present_over_time(ha_cause_level_info[89s])
                      )
                      or label_join(
                        label_replace(
                          ALERTS{component="postgres",alertstate="firing",alertname!="PostgresNeedsAttention"},
                          "scope", "$1", "pg_cluster", "(.+)"
                        ),
                        "cause_alert", "", "alertname"
                      )
                    )
                  )
                  and on (namespace, env, environment, team, scope) (
                    ha_cause_level_info{service=~"postgres.*",cause_level!="note",exported_service=""}
                    and present_over_time(ha_cause_level_info[89s])
                    unless on (namespace, env, environment, team, scope, cause_alert) label_join(
                      label_replace(
                        ALERTS{component="postgres",alertstate="firing",alertname!="PostgresNeedsAttention"},
                        "scope", "$1", "pg_cluster", "(.+)"
                      ),
                      "cause_alert", "", "alertname"
                    )
                  )
                  unless on (namespace, env, environment, team, scope) label_replace(
                    ALERTS{component="postgres",alertstate="firing",severity="critical"},
                    "scope", "$1", "pg_cluster", "(.+)"
                  )
                )
              )
              unless on (namespace, env, environment, team, scope) (
                label_replace(
                  ALERTS{component="postgres",alertstate="firing",alertname=~"PostgresWeakened|PostgresStandbyMissing|PostgresSiteWithoutStandby|PostgresLeaderCrashing"},
                  "scope", "$1", "pg_cluster", "(.+)"
                )
                unless on (namespace, env, environment, team, scope) (
                  ALERTS{alertname="PostgresNeedsAttention",alertstate="firing"}
                  or
                    ha_cause_level_info{cause_alert="PostgresNeedsAttention",cause=~"logins_refused|slot_lost|archiving_slow|replay_paused|checksum_failures|size_collapsed|.+_unverified|acceptance_ahead",exported_service=""}
                )
              )
            )
            or (
              group by (namespace, env, environment, team, scope) (
                ha_cause_level_info{service=~"postgres.*",cause_level!="note",cause_alert!~"PostgresNeedsAttention",exported_service=""}
                and present_over_time(ha_cause_level_info[89s])
                unless (
                  ha_cause_level_info{cause_alert="PostgresRpoAtRisk",exported_service=""}
                  and on (namespace, env, environment, team, who)
                    label_replace(ALERTS{alertname=~"SiteLost|SiteLinkDown"}, "who", "site $1", "target_site", "(.+)")
                )
                unless on (namespace, env, environment, team, cause_alert) postgres:active_alerts{scope=""}
                unless on (namespace, env, environment, team, scope, cause_alert) (
                  postgres:active_alerts
                  or (
                    abs(
                      postgres:cause_since_timestamp_seconds
                      - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                        (
                          min_over_time(ALERTS_FOR_STATE{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown"}[30m])
                          and ignoring (alertstate)
                            ALERTS{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown",alertstate="firing"}
                        )
                        or (
                          min_over_time(ALERTS_FOR_STATE{component="postgres",severity="critical",pg_cluster=""}[30m])
                          and ignoring (alertstate)
                            ALERTS{component="postgres",severity="critical",pg_cluster="",alertstate="firing"}
                        )
                      )
                    ) < 240
                  )
                  or (
                    ha_cause_level_info{service=~"postgres.*",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                    and on (namespace, env, environment, team, scope) (
                      ha_service_up{service=~"postgres.*",exported_service=""}
                      unless on (namespace, env, environment, team, job, instance, scope)
                        ha_cause_level_info{service=~"postgres.*",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team, scope) (
                (
                  ha_open_outage_seconds{service=~"postgres.*",exported_service=""}
                  < ha_rto_objective_seconds{exported_service=""}
                )
                or (
                  postgres:active_alerts{alertstate="firing",severity!="info",cause_alert!~".+(Failover|FailoverAborted|FailoverUnexpected|RtoMissed|SplitBrainOver|LeaderCrashing|NodeRestarting)"}
                  unless on (namespace, env, environment, team, scope) label_replace(
                    ALERTS{alertname="PostgresNeedsAttention",alertstate="firing"},
                    "scope", "$1", "pg_cluster", "(.+)"
                  )
                )
              )
            ),
            "pg_cluster", "$1", "scope", "(.+)"
          )
        for: 10m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: needs attention{{ with printf "group by (cause, who, is)
            (last_over_time(ha_cause_level_info{service=~'postgres.*',cause_level!='note',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}[8m]))"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
          description: >-
            A fault that no other alert reports persists, or several faults alternate. The status page lists them, and says
            what to do.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresNeedsAttention.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: postgres-ha-slow-2
    interval: 1m
    rules:
      # The remaining time is that at the last handshake, so a connection that outlives a renewal raises no alert.
      # Thresholds: postgres:certificate_warning_seconds = 1209600, postgres:certificate_warning_ratio = 0.16.
      - alert: ServerCertificateExpiring
        expr: >-
          min by (namespace, env, environment, team, tls_server) (
            sentinel_exporter_certificate_remaining_seconds < 1209600
            and sentinel_exporter_certificate_remaining_seconds < sentinel_exporter_certificate_validity_seconds * 0.16
            and on (namespace, env, environment, team, job, instance) postgres_ha_replication_lag_objective_seconds
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: all
        annotations:
          summary: >-
            {{ $labels.tls_server }}: its TLS certificate {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value |
            humanizeDuration }}{{ end }}
          description: >-
            After the expiry, clients that verify this server cannot open new connections. Renew its certificate, or the one
            in its chain that expires first, and reload the server.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServerCertificateExpiring.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Rules that do not find the exporter's labels can miss an outage.
      - alert: ExporterLabelsRenamed
        expr: >-
          group by (namespace, env, environment, team, job) (
            ha_look_interval_seconds{exported_service=~"postgres.*"}
            or ha_look_interval_seconds{service=~"postgres.*",exported_scope!="",exported_service=""}
            or postgres_ha_member_up{exported_pg_cluster!=""}
            or postgres_ha_member_up{exported_target_site!=""}
            or postgres_ha_member_up{exported_member!=""}
            or postgres_ha_condition{exported_condition!=""}
            or postgres_ha_condition{exported_haproxy!=""}
            or postgres_ha_condition{exported_proxy!=""}
            or postgres_ha_condition{exported_server!=""}
            or postgres_ha_condition{exported_target!=""}
            or postgres_ha_route_state_seconds_total{exported_route!=""}
            or postgres_ha_route_state_seconds_total{exported_session!=""}
            or postgres_ha_member_state{exported_state!=""}
            or postgres_ha_etcd_up{exported_endpoint!=""}
            or postgres_ha_patroni_role{exported_role!=""}
            or postgres_ha_application_connections{exported_application!=""}
            or postgres_ha_slot_retained_bytes{exported_slot!=""}
            or postgres_ha_incidents_total{exported_kind!=""}
            or postgres_ha_sequence_used_ratio{exported_sequence!=""}
            or ha_failed_machine_info{exported_failed_machine!="",exported_service=""}
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: all
        annotations:
          summary: "{{ $labels.job }}: Prometheus renames the exporter's labels to exported_*; set honor_labels: true"
          description: >-
            The target has a label that the exporter also uses, usually `service` or `endpoint`. Dashboards and reports are
            incomplete, and alerts may be late or missing. Set `honor_labels: true` in the scrape configuration, or
            `honorLabels: true` in the ServiceMonitor or PodMonitor. If the platform overrides that setting, drop the
            target's labels instead: `relabelings: [{action: labeldrop, regex: service|endpoint}]`. Add each other label that
            has become `exported_*` to that regex.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label
            "runbooks" }}runbooks/ExporterLabelsRenamed.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ExporterLabelsRenamed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The members of one cluster have the same system identifier. So has a physical copy, but its leader has started at
      # another time. An exporter that sees both leaders reports a split brain instead. A dead server counts if it is on its
      # exporter's own machine, or if the alert already fires.
      - alert: ServiceNameConflict
        expr: >-
          (
            count by (namespace, env, environment, team, pg_cluster) (
              group without (system_identifier, target_site, member, server_version, host, port, exported_host, exported_port) (
                postgres_ha_member_info
              )
            )
            > max by (namespace, env, environment, team, pg_cluster) (
              count by (namespace, env, environment, team, pg_cluster, system_identifier) (
                group without (target_site, member, server_version, host, port, exported_host, exported_port) (
                  postgres_ha_member_info
                )
              )
            )
          )
          or (
            (
              stddev by (namespace, env, environment, team, pg_cluster) (
                postgres_ha_member_start_timestamp_seconds
                and ignoring (state) (
                  (postgres_ha_member_state{state="primary"} and present_over_time(postgres_ha_member_state[89s])) == 1
                )
              ) > 0
            )
            unless on (namespace, env, environment, team, pg_cluster) postgres_ha_writable_members > 1
          )
          or group by (namespace, env, environment, team, pg_cluster) (
            label_join(
              (
                (
                  ha_look_interval_seconds{service="postgres",exported_service=""}
                  unless ha_service_up{service="postgres",exported_service=""} == 1
                  and on (namespace, env, environment, team, job, instance, scope) sentinel_exporter_local_servers_up == 0
                )
                or (
                  ha_service_up{service="postgres",exported_service=""} == 0
                  and on (namespace, env, environment, team, scope)
                    label_join(ALERTS{alertname="ServiceNameConflict",alertstate="firing"}, "scope", "", "pg_cluster")
                )
              )
              and on (namespace, env, environment, team, scope) ha_service_up{service="postgres",exported_service=""} == 1,
              "pg_cluster", "", "scope"
            )
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: postgres
          site: all
        annotations:
          summary: "{{ $labels.pg_cluster }}: exporters use this name for different servers"
          description: >-
            The rules treat exporters with the same name as observers of one service, so a healthy service hides an outage of
            the other one. Give the targets different values of a kept label, such as `env`, or give the services different
            names.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/ServiceNameConflict.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServiceNameConflict.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An exporter that monitors only standbys is not meant to know their lag, and Amazon Aurora hides it.
      - alert: PostgresLagUnknown
        expr: >-
          (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_member_state{state="standby"}
            ) == 1
          )
          and (
            max by (namespace, env, environment, team, pg_cluster, target_site, member) (
              postgres_ha_member_up and present_over_time(postgres_ha_member_up[89s])
            ) == 1
          )
          and on (namespace, env, environment, team, pg_cluster) (
            max by (namespace, env, environment, team, pg_cluster) (
              label_join(
                ha_service_up{service="postgres",exported_service=""} and present_over_time(ha_service_up[89s]),
                "pg_cluster", "", "scope"
              )
            ) == 1
          )
          unless postgres:replication_lag_seconds:fresh
          unless on (namespace, env, environment, team, pg_cluster, target_site, member) (
            postgres_ha_member_diverged == 1
            or (
              postgres_ha_member_up
              and on (namespace, env, environment, team, job, instance, pg_cluster) postgres_ha_leader_elsewhere == 1
            )
          )
          unless on (namespace, env, environment, team, pg_cluster, member) label_replace(
            label_replace(
              last_over_time(ha_cause_level_info{service="postgres",cause="lag_hidden",exported_service=""}[2m]),
              "pg_cluster", "$1", "scope", "(.+)"
            ),
            "member", "$1", "who", "(.+)"
          )
          unless on (namespace, env, environment, team, pg_cluster) (
            ALERTS{alertname="PostgresSiteNotMonitored",alertstate="firing"}
            unless on (namespace, env, environment, team, pg_cluster)
              ALERTS{alertname="PostgresLagUnknown",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: postgres
          site: "{{ $labels.target_site }}"
        annotations:
          summary: "{{ $labels.pg_cluster }}/{{ $labels.member }}: the lag of this standby is unknown"
          description: >-
            No exporter reaches both the leader and this standby, or the standby belongs to another cluster. Its lag is
            unknown, and so is the data loss of a failover to it.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PostgresLagUnknown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.pg_cluster }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  # These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
  # corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.
  - name: postgres-ha-renamed-labels
    interval: 5s
    rules:
      - record: ha_cause_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_info{exported_service=~"postgres.*"} and present_over_time(ha_cause_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_level_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_level_info{exported_service=~"postgres.*"}
              and present_over_time(ha_cause_level_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_downtime_ratio
        expr: >-
          max without (exported_service) (
            label_join(
              ha_downtime_ratio{exported_service=~"postgres.*"}
              and present_over_time(ha_downtime_ratio{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_last_outage_end_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_outage_end_timestamp_seconds{exported_service=~"postgres.*"}
              and present_over_time(ha_last_outage_end_timestamp_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_open_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_open_outage_seconds{exported_service=~"postgres.*"}
              and present_over_time(ha_open_outage_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_open_outage_start_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_open_outage_start_timestamp_seconds{exported_service=~"postgres.*"},
              "service", "", "exported_service"
            )
          )

      - record: ha_outages_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_outages_total{exported_service=~"postgres.*"}
              and present_over_time(ha_outages_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_rto_objective_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_rto_objective_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_service_up
        expr: >-
          max without (exported_service) (
            label_join(
              ha_service_up{exported_service=~"postgres.*"} and present_over_time(ha_service_up{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_since_last_failure_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_since_last_failure_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_split_brain
        expr: >-
          max without (exported_service) (
            label_join(
              ha_split_brain{exported_service=~"postgres.*"} and present_over_time(ha_split_brain{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_split_brain_seconds_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_split_brain_seconds_total{exported_service=~"postgres.*"}
              and present_over_time(ha_split_brain_seconds_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_unavailable_seconds_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_unavailable_seconds_total{exported_service=~"postgres.*"}
              and present_over_time(ha_unavailable_seconds_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

  # These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
  # corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.
  - name: postgres-ha-renamed-labels-normal
    interval: 15s
    rules:
      - record: ha_active
        expr: >-
          max without (exported_service) (
            label_join(
              ha_active{exported_service=~"postgres.*"} and present_over_time(ha_active{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_change_lost_low_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_change_lost_low_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_change_lost_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_change_lost_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_change_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_change_outage_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_change_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_change_timestamp_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_difference_info
        expr: >-
          max without (exported_service) (
            label_join(ha_difference_info{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_failed_machine_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_failed_machine_info{exported_service=~"postgres.*"}
              and present_over_time(ha_failed_machine_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_failovers_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_failovers_total{exported_service=~"postgres.*"}
              and present_over_time(ha_failovers_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_last_failover_info
        expr: >-
          max without (exported_service) (
            label_join(ha_last_failover_info{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_last_failover_lost_low_bytes
        expr: >-
          max without (exported_service) (
            label_join(ha_last_failover_lost_low_bytes{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_last_failover_lost_low_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_failover_lost_low_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_last_failover_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_failover_timestamp_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_last_outage_high_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_outage_high_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_last_outage_low_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_outage_low_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_look_interval_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_look_interval_seconds{exported_service=~"postgres.*"}
              and present_over_time(ha_look_interval_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_rpo_objective_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_rpo_objective_seconds{exported_service=~"postgres.*"}, "service", "", "exported_service")
          )

      - record: ha_without
        expr: >-
          max without (exported_service) (
            label_join(
              ha_without{exported_service=~"postgres.*"} and present_over_time(ha_without{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )
