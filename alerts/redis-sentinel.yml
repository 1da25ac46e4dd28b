# Alerts on Redis with Sentinel. Load this file only if you run redis-sentinel-exporter: without it, RedisNoExporter fires.
# README.md explains the conventions, and runbooks/ALERT.md what to do.
#
# - `scope` of the shared series is `master_name` of all others: Sentinel's name of the master.
# - `site` is `all` on each alert that notifies, because a master and its replicas span the sites.
#
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
groups:
  - name: redis-sentinel
    interval: 5s
    rules:
      # The site of the master, or of the last one.
      - record: redis:master_site
        expr: >-
          group by (namespace, env, environment, team, scope, target_site) (
            ha_holder_info{service="redis",exported_service=""}
            and on (namespace, env, environment, team, job, instance, scope, holder) (
              ha_active{service="redis",exported_service=""} == 1
            )
          )
          or on (namespace, env, environment, team, scope) (
            last_over_time(redis:master_site[5m])
            and on (namespace, env, environment, team, scope) ha_look_interval_seconds{service="redis",exported_service=""}
          )

      # Whether each site serves its users, according to site-probe.
      - record: redis:site_up:fresh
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

      - record: redis:unreached_sites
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
      # If it does not, the outage pages after all. Thresholds: redis:unseen_outage_seconds = 65, redis:link_alert_seconds =
      # 180, redis:link_check_seconds = 45.
      - record: redis:behind_link
        expr: >-
          (
            time()
            * group by (namespace, env, environment, team, scope) (
              (
                (
                  redis:master_site and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLinkDown"}
                  unless on (namespace, env, environment, team, target_site) (
                    (redis:site_up:fresh and present_over_time(redis:site_up:fresh[89s])) == 0
                  )
                )
                or (
                  (
                    (
                      redis:master_site
                      and on (namespace, env, environment, team, scope) (
                        min by (namespace, env, environment, team, scope) (
                          (
                            ha_open_outage_seconds{service="redis",exported_service=""}
                            - (min_over_time(ha_open_outage_seconds{service="redis",exported_service=""}[5m]) > 65)
                          )
                          or ha_open_outage_seconds{service="redis",exported_service=""}
                        ) <= 180
                      )
                      and on (namespace, env, environment, team, target_site) (
                        (redis:unreached_sites and present_over_time(redis:unreached_sites[89s]))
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
                              last_over_time(redis:unreached_sites[1m])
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
                            min_over_time(redis:site_up:fresh[3m]) == 0
                          )
                        )
                      )
                    )
                    or (
                      redis:master_site
                      and on (namespace, env, environment, team, scope) (
                        min by (namespace, env, environment, team, scope) (
                          ha_open_outage_seconds{service="redis",exported_service=""}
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
                              (redis:master_site and present_over_time(redis:master_site[89s]))
                              * on (namespace, env, environment, team, scope) group_left ()
                                max by (namespace, env, environment, team, scope) (
                                  (
                                    ha_open_outage_start_timestamp_seconds{service="redis",exported_service=""}
                                    - on (namespace, env, environment, team, job, instance) group_left ()
                                      max by (namespace, env, environment, team, job, instance) (
                                        sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                                      )
                                  )
                                  or ha_open_outage_start_timestamp_seconds{service="redis",exported_service=""}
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
                    (redis:site_up:fresh and present_over_time(redis:site_up:fresh[89s])) == 1
                  )
                )
              )
              and present_over_time(redis:master_site[89s])
              unless on (namespace, env, environment, team, scope, target_site) label_join(
                redis_sentinel_node_site_info
                and on (namespace, env, environment, team, job, instance, master_name, node) redis_sentinel_node_up == 1,
                "scope", "", "master_name"
              )
            )
          )
          or (
            last_over_time(redis:behind_link[1m]) > time() - 45
            and on (namespace, env, environment, team, scope) (
              ha_holder_info{service="redis",exported_service=""}
              and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLinkDown"}
            )
          )

      # The outage is part of that of a site, or may end in a moment. If the service's site no longer responds, the page
      # waits for SiteDown, so that a short break does not wake you. No second page follows one that came with SiteDown, or
      # with SitesDown for all of the service's sites. If a host has just returned, its servers get 55 s to start. An outage
      # that began while this Prometheus could not see it. The host has just returned, and its servers get 55 s to start.
      # Thresholds: redis:unseen_outage_seconds = 65.
      - record: redis:page_awaited
        expr: >-
          group by (namespace, env, environment, team, scope) (
            (
              redis:master_site and present_over_time(redis:master_site[89s])
              and on (namespace, env, environment, team, target_site) (
                (redis:site_up:fresh and present_over_time(redis:site_up:fresh[89s])) == 0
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
                  ha_holder_info{service="redis",exported_service=""}
                  and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLost"}
                )
                == count by (namespace, env, environment, team, scope) (ha_holder_info{service="redis",exported_service=""})
              )
              and on (namespace, env, environment, team, scope) (
                abs(
                  time() - ha_open_outage_seconds{service="redis",exported_service=""}
                  - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                    time() - last_over_time(ha_open_outage_seconds{service="site",exported_service=""}[3m])
                    and on (namespace, env, environment, team) ALERTS{alertname="SitesDown",alertstate="firing"}
                  )
                ) < 240
              )
            )
            or (
              min_over_time(ha_open_outage_seconds{service="redis",exported_service=""}[90s]) > 65
              unless ha_open_outage_seconds{exported_service=""} offset 55s > 65
            )
            or ALERTS{alertname="RedisNoMaster",target_site!="",alertstate="firing"}
          )

      # A master whose nodes are all on a lost site has no successor to promote, and the site's own alert reports it. The
      # site's other servers may take a moment longer to stop. Thresholds: redis:link_check_seconds = 45.
      - record: redis:lost_with_its_site
        expr: >-
          group by (namespace, env, environment, team, scope, target_site) (
            ha_holder_info{service="redis",exported_service=""}
          )
          and on (namespace, env, environment, team, scope) (
            count by (namespace, env, environment, team, scope) (
              group by (namespace, env, environment, team, scope, target_site) (
                ha_holder_info{service="redis",exported_service=""}
              )
            ) == 1
          )
          and on (namespace, env, environment, team, target_site) (
            (redis:site_up:fresh and present_over_time(redis:site_up:fresh[89s])) == 0
          )
          and on (namespace, env, environment, team) (
            (redis:site_up:fresh and present_over_time(redis:site_up:fresh[89s])) == 1
            or ha_cause_info{cause="dependency_down",exported_service=""}
          )
          unless on (namespace, env, environment, team, scope) (
            max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service="redis",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 1
          )
          unless on (namespace, env, environment, team, target_site) (
            site_http_status_code{check="public"} unless site_check_up == 1
          )
          unless (
            group by (namespace, env, environment, team, scope, target_site) (
              ha_holder_info{service="redis",exported_service=""}
            )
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
              or (site_check_up{check!="provider"} and present_over_time(site_check_up[89s])) == 1
            )
            and on (namespace, env, environment, team, scope) (
              ha_open_outage_seconds{service="redis",exported_service=""} > 45
            )
            unless on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLost"}
          )

      # It notifies no receiver, and outlasts the alerts that it holds back.
      - alert: RedisLostWithSite
        expr: >-
          group by (namespace, env, environment, team, master_name, deployment) (redis_sentinel_deployment_info)
          * on (namespace, env, environment, team, master_name) group_left (target_site)
            topk by (namespace, env, environment, team, master_name) (
              1,
              label_join(
                redis:lost_with_its_site and present_over_time(redis:lost_with_its_site[89s]),
                "master_name", "", "scope"
              )
            )
        keep_firing_for: 3m
        labels:
          severity: none
          priority: none
          component: redis
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.master_name }}: all its nodes are on site {{ $labels.target_site }}, which is down{{ range printf
            "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: The alerts on this master and its Sentinels are held back. The alert on the site reports the loss.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisLostWithSite.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # It notifies no receiver, but holds back other alerts. A Redis that has no node beyond the link keeps all its alerts.
      - alert: RedisBehindLink
        expr: >-
          group by (namespace, env, environment, team, master_name, deployment) (redis_sentinel_deployment_info)
          and on (namespace, env, environment, team, master_name) (
            redis_sentinel_node_site_info
            and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLinkDown"}
          )
        keep_firing_for: 15s
        labels:
          severity: none
          priority: none
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: some of its nodes are behind a broken link{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: The alerts on its missing servers and on its failover are held back. SiteLinkDown reports the link.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisBehindLink.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # This only adds the label of a machine with which several services have failed.
      - record: redis:failed_machine:redis_no_master
        expr: >-
          group by (namespace, env, environment, team, scope, failed_machine) (
            last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[5m])
          )
          and on (namespace, env, environment, team, failed_machine) (
            count by (namespace, env, environment, team, failed_machine) (
              group by (namespace, env, environment, team, scope, failed_machine) (
                last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[5m])
              )
            ) > 1
          )
          and on (namespace, env, environment, team, scope) (
            count by (namespace, env, environment, team, scope) (
              group by (namespace, env, environment, team, scope, failed_machine) (
                last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[5m])
              )
            ) == 1
          )

      # A failover within the objective needs no operator. A broken link and a lost site have their own alerts. The service
      # is down if no exporter sees it up. The value is the shortest outage that one of them reports. Thresholds:
      # redis:failover_margin_seconds = 15.
      - alert: RedisNoMaster
        expr: >-
          (
            (
              (
                min by (namespace, env, environment, team, service, scope) (
                  ha_open_outage_seconds{service="redis",exported_service=""}
                  and present_over_time(ha_open_outage_seconds[89s])
                )
                and (
                  max by (namespace, env, environment, team, service, scope) (
                    ha_service_up{service="redis",exported_service=""} and present_over_time(ha_service_up[89s])
                  ) == 0
                )
              )
              > (
                max by (namespace, env, environment, team, service, scope) (
                  ha_rto_objective_seconds{service="redis",exported_service=""}
                ) + 15
              )
            )
            * on (namespace, env, environment, team, scope) group_left (failed_machine)
              topk by (namespace, env, environment, team, scope) (
                1,
                (redis:failed_machine:redis_no_master and present_over_time(redis:failed_machine:redis_no_master[89s]))
                or on (namespace, env, environment, team, scope) group by (namespace, env, environment, team, scope) (
                  ha_rto_objective_seconds{service="redis",exported_service=""}
                )
              )
          )
          unless on (namespace, env, environment, team, scope) (
            (
              (redis:behind_link and present_over_time(redis:behind_link[89s]))
              or (redis:lost_with_its_site and present_over_time(redis:lost_with_its_site[89s]))
              or (redis:page_awaited and present_over_time(redis:page_awaited[89s]))
              or (
                last_over_time(redis:lost_with_its_site[90s])
                and on (namespace, env, environment, team, target_site) (
                  (redis:site_up:fresh and present_over_time(redis:site_up:fresh[89s])) == 1
                )
              )
            )
            unless on (namespace, env, environment, team, scope)
              ALERTS{alertname="RedisNoMaster",alertstate="firing",target_site=""}
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: {{ if printf
            "ha_cause_info{service='redis',scope=%q,cause=~'no_room|protected_mode|certificate_expired|not_accepting|application_rejected|application_fails|not_monitored',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }}new clients have failed{{
            else }}no writable master{{ end }} for {{ $value | humanizeDuration }}{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{scope=%q,cause_alert='RedisNoMaster',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            {{ range printf "group by (who, is)
            (ha_cause_info{service='redis',scope=%q,who!='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}{{
            .Labels.who }}: {{ .Labels.is }}. {{ end }}{{ range printf "group by (cause, is)
            (ha_cause_info{service='redis',scope=%q,who='',cause!~'often_down|fails_often|unconfirmed',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }}{{ if eq .Labels.cause
            "unsynced_replica" }}Set replica-priority 0 on a replica that lacks the data{{ else }}No failover{{ end }}: {{
            .Labels.is }}. {{ end }}This has lasted longer than the objective allows. Read the runbook before you start or
            promote a server: replicas copy whatever their master loads.{{ with query "sentinel:links{runbooks!=''}" }} {{
            first . | label "runbooks" }}runbooks/RedisNoMaster.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisNoMaster.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The route is at fault only if the master is up, and has been for long enough for a proxy to follow it. One exporter
      # that gets through proves that the route works. Thresholds: redis:route_patience_seconds = 30.
      - alert: RedisWriteRouteDown
        expr: >-
          (
            min by (namespace, env, environment, team, service, scope) (
              ha_open_outage_seconds{service="redis_rw",exported_service=""}
              and present_over_time(ha_open_outage_seconds[89s])
              unless on (namespace, env, environment, team, job, instance, scope) (
                (
                  timestamp(ha_last_outage_end_timestamp_seconds{service="redis",exported_service=""})
                  - (
                    (
                      ha_last_outage_end_timestamp_seconds{service="redis",exported_service=""}
                      - on (namespace, env, environment, team, job, instance) group_left ()
                        max by (namespace, env, environment, team, job, instance) (
                          sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                        )
                    )
                    or ha_last_outage_end_timestamp_seconds{service="redis",exported_service=""}
                  )
                ) <= 30
              )
            ) > 30
          )
          and (
            max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service="redis_rw",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 0
          )
          unless on (namespace, env, environment, team, scope) (
            (
              max by (namespace, env, environment, team, service, scope) (
                ha_service_up{service="redis",exported_service=""} and present_over_time(ha_service_up[89s])
              ) == 0
            )
            or (
              (
                abs(
                  time()
                  - min by (namespace, env, environment, team, scope) (
                    ha_open_outage_seconds{service="redis_rw",exported_service=""}
                  )
                  - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                    min_over_time(ALERTS_FOR_STATE{alertname="SiteFailoverAwaited"}[10m])
                    and ignoring (alertstate) ALERTS{alertname="SiteFailoverAwaited",alertstate="firing"}
                  )
                ) < 240
              )
              unless on (namespace, env, environment, team, scope)
                ALERTS{alertname="RedisWriteRouteDown",alertstate="firing",target_site=""}
            )
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: clients have been unable to reach the master for {{ $value | humanizeDuration }}{{ range
            printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            The master is not down, but new connections fail at the address that clients use{{ range printf "group by (cause,
            who, is)
            (ha_cause_info{service='redis_rw',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{
            with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. Repair that route, or point the clients at the
            master.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/RedisWriteRouteDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisWriteRouteDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The counter at the last scrape between two episodes. An episode continues while the exporter reports it, or while the
      # counter grows about as fast as the clock. The counter before this episode, or 0 if the exporter has just started. The
      # counters of an exporter that has just started began at 0, so their first sample is new, too. Thresholds:
      # redis:uninterrupted_ratio = 0.9, redis:counter_window_seconds = 300.
      - record: redis:split_brain_seconds:before_episode
        expr: >-
          (
            ha_split_brain_seconds_total{service="redis",exported_service=""}
            unless (
              ha_split_brain{service="redis",exported_service=""} == 1
              or irate(ha_split_brain_seconds_total{service="redis",exported_service=""}[3m]) > 0.9
            )
          )
          or (
            (
              last_over_time(redis:split_brain_seconds:before_episode[5m] offset 1s)
              <= ha_split_brain_seconds_total{service="redis",exported_service=""}
            )
            or (
              0 * ha_split_brain_seconds_total{service="redis",exported_service=""}
              and on (namespace, env, environment, team, job, instance) (
                sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds < 300
              )
            )
          )
          or ha_split_brain_seconds_total{service="redis",exported_service=""}

      # The writes to one master will be lost. Each old master that returns causes a short episode, and these must not add
      # up. Only the exporter can separate two episodes between two scrapes. The counter before this episode, or 0 if the
      # exporter has just started. The counters of an exporter that has just started began at 0, so their first sample is
      # new, too. Thresholds: redis:counter_window_seconds = 300, redis:demotion_seconds = 20.
      - alert: RedisSplitBrain
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            (
              ha_split_brain_seconds_total{service="redis",exported_service=""}
              - (
                (
                  last_over_time(redis:split_brain_seconds:before_episode[5m] offset 1s)
                  <= ha_split_brain_seconds_total{service="redis",exported_service=""}
                )
                or (
                  0 * ha_split_brain_seconds_total{service="redis",exported_service=""}
                  and on (namespace, env, environment, team, job, instance) (
                    sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds < 300
                  )
                )
              )
            )
            unless on (namespace, env, environment, team, job, instance, scope)
              label_join(redis_sentinel_split_brain_longest_seconds <= 20, "scope", "", "master_name")
          ) > 20
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: two masters accepted writes at the same time, for at least {{ $value | humanizeDuration }}{{
            range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            This is longer than an orderly change of master takes{{ range printf "group by (cause, who, is)
            (ha_cause_info{service='redis',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{
            with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. The network may be partitioned, or a former
            master may have returned. Writes to the second master will be lost. The runbook explains how to stop and save
            them.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/RedisSplitBrain.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisSplitBrain.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The lowest share of downtime if all exporters have just seen a failure, or else 0. One exporter may have a broken
      # network. Thresholds: redis:recent_failure_seconds = 75.
      - record: redis:failing_again
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            (ha_downtime_ratio{service=~"redis|redis_rw",exported_service=""} and present_over_time(ha_downtime_ratio[89s]))
            * (ha_since_last_failure_seconds{exported_service=""} < bool 75 or 0 * ha_downtime_ratio{exported_service=""})
          )

      # Each outage may be too short for its own alert, but together they do as much harm as a long one. Thresholds:
      # redis:often_down_ratio = 0.12.
      - alert: RedisOftenDown
        expr: >-
          label_join(
            max by (namespace, env, environment, team, scope) (
              min by (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"redis|redis_rw",exported_service=""}
                and present_over_time(ha_downtime_ratio[89s])
                and on (namespace, env, environment, team, job, instance, service, scope)
                  ha_cause_level_info{cause_alert="RedisOftenDown",exported_service=""}
              )
              and on (namespace, env, environment, team, scope) (
                (redis:failing_again and present_over_time(redis:failing_again[89s])) > 0.12
                or ALERTS{alertname="RedisOftenDown",component="redis"}
              )
            ),
            "master_name", "", "scope"
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|LostWithSite)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisOftenDown",alertstate="firing",target_site=""}
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: down for {{ $value | humanizePercentage }} of the time{{ with printf "group by (cause, who,
            is)
            (ha_cause_level_info{service=~'redis|redis_rw',scope=%q,cause_alert='RedisOftenDown',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}{{ range printf "group by
            (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
            page lists them, with their causes where they are known.{{ with query "sentinel:links{runbooks!=''}" }} {{ first
            . | label "runbooks" }}runbooks/RedisOftenDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisOftenDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When the site failed behind whose link the service was. Its downtime begins only then. The value stays for a day.
      - record: redis:site_lost_timestamp_seconds
        expr: >-
          (
            0 * last_over_time(redis:behind_link[1m])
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
                redis:unreached_sites and present_over_time(redis:unreached_sites[89s])
                and (redis:site_up:fresh and present_over_time(redis:site_up:fresh[89s])) == 0,
                "scope", "", "target_site"
              )
            )
          )
          or last_over_time(redis:site_lost_timestamp_seconds[5m]) > time() - 86400

      # What the exporters report that were there when the last one saw the service fail. An exporter that joins later was
      # blind, and would shorten the outage. Thresholds: redis:same_failure_seconds = 15.
      - record: redis:witnessed_outage_seconds
        expr: >-
          (
            (
              (
                timestamp(ha_open_outage_seconds)
                - on (namespace, env, environment, team, scope) group_left ()
                  max by (namespace, env, environment, team, scope) (
                    redis:site_lost_timestamp_seconds and present_over_time(redis:site_lost_timestamp_seconds[89s])
                  )
              ) >= 0
              < (
                (
                  ha_open_outage_seconds{service="redis",exported_service=""}
                  and present_over_time(ha_open_outage_seconds[89s])
                ) - 15
              )
            )
            or (
              ha_open_outage_seconds{service="redis",exported_service=""} and present_over_time(ha_open_outage_seconds[89s])
            )
          )
          and (
            redis:witnessed_outage_seconds
            or on (namespace, env, environment, team, service, scope) ha_open_outage_seconds{exported_service=""}
          )
          and on (namespace, env, environment, team, service, scope) (
            max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service="redis",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 0
          )
          unless on (namespace, env, environment, team, scope) (
            redis:behind_link and present_over_time(redis:behind_link[89s])
          )

  - name: redis-sentinel-normal
    interval: 15s
    rules:
      # How long election, promotion and announcement take after down-after has passed. Measured: 1.2 to 1.7 s. Both together
      # must fit into `objectives.rto`. Recorded for runbooks and dashboards; the rules contain the number itself.
      - record: redis:failover_steps_seconds
        expr: vector(2)

      - record: redis:rto_objective_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            ha_rto_objective_seconds{service="redis",exported_service=""}
          )

      # Clients may write to different masters. One exporter that sees a contradiction proves it.
      - alert: RedisSentinelsDisagree
        expr: >-
          (
            max by (namespace, env, environment, team, master_name) (
              redis_sentinel_master_addresses and present_over_time(redis_sentinel_master_addresses[89s])
            ) > 1
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisSentinelsDisagree",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 90s
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: the Sentinels send clients to {{ $value }} different masters{{ with printf "group by
            (cause, who, is) (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisSentinelsDisagree',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})" $labels.master_name $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "who" | sortByLabel "cause" }}{{ with first .
            }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end }}{{ range printf "group by
            (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            In a failover they disagree for a second or two; this has lasted longer. Clients write to the master that their
            Sentinel names, and the writes of one side will be lost. The Sentinels are cut off from each other, or were
            configured separately. If one only names a loopback address, its clients fail instead. Compare SENTINEL MASTER on
            each{{ range printf "group by (cause, who, is)
            (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisSentinelsDisagree',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})" $labels.master_name $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with .Labels.who }}{{ . }}: {{
            end }}{{ .Labels.is }}{{ end }}. If both masters accept writes, follow RedisSplitBrain first.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/RedisSentinelsDisagree.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisSentinelsDisagree.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - record: redis:failover_blocked:fresh
        expr: >-
          max by (namespace, env, environment, team, master_name, reason) (
            redis_sentinel_failover_blocked and present_over_time(redis_sentinel_failover_blocked[89s])
          ) == 1

      # A master that has had no replica for a day, and is not configured to have any, is alone on purpose. Sentinels that
      # cannot query the master never learn of its replicas.
      - record: redis:alone
        expr: >-
          max by (namespace, env, environment, team, master_name) (max_over_time(redis_sentinel_known_replicas[1d])) == 0
          unless on (namespace, env, environment, team, master_name) (
            redis_sentinel_expected_replicas
            or (
              redis:failover_blocked:fresh{reason=~"sentinels_rejected|sentinels_cut_off"}
              and present_over_time(redis:failover_blocked:fresh[89s])
            )
          )

      # This only adds the label of a machine with which several services have failed.
      - record: redis:failed_machine:redis_failover_not_possible
        expr: >-
          label_replace(
            group by (namespace, env, environment, team, scope, failed_machine) (
              last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[5m])
            )
            and on (namespace, env, environment, team, failed_machine) (
              count by (namespace, env, environment, team, failed_machine) (
                group by (namespace, env, environment, team, scope, failed_machine) (
                  last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[5m])
                )
              ) > 1
            )
            and on (namespace, env, environment, team, scope) (
              count by (namespace, env, environment, team, scope) (
                group by (namespace, env, environment, team, scope, failed_machine) (
                  last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[5m])
                )
              ) == 1
            ),
            "master_name", "$1", "scope", "(.+)"
          )

      # When the fault began, also if its alert is held back. Whether the Sentinels could fail over. The exporter that
      # reaches more Sentinels takes precedence.
      - record: redis:since_timestamp_seconds:redis_failover_not_possible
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
                        max by (namespace, env, environment, team, master_name) (
                          redis_sentinel_failover_possible and present_over_time(redis_sentinel_failover_possible[89s])
                        ) == 0
                      )
                      unless redis:alone
                      unless on (namespace, env, environment, team, master_name) redis:failover_blocked:fresh{reason="pause"}
                    )
                    * on (namespace, env, environment, team, master_name) group_left (failed_machine)
                      topk by (namespace, env, environment, team, master_name) (
                        1,
                        redis:failed_machine:redis_failover_not_possible
                        or on (namespace, env, environment, team, master_name)
                          group by (namespace, env, environment, team, master_name) (redis_sentinel_failover_possible)
                      )
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(redis:since_timestamp_seconds:redis_failover_not_possible[2m])
            ) >= 1e9
          )

      # The next failure of the master would last until an operator repairs it. After a failed attempt the Sentinels pause
      # and then retry. RedisFailoverAborted reports that. Whether the Sentinels could fail over. The exporter that reaches
      # more Sentinels takes precedence.
      - alert: RedisFailoverNotPossible
        expr: >-
          (
            (
              (
                max by (namespace, env, environment, team, master_name) (
                  redis_sentinel_failover_possible and present_over_time(redis_sentinel_failover_possible[89s])
                ) == 0
              )
              unless redis:alone
              unless on (namespace, env, environment, team, master_name) redis:failover_blocked:fresh{reason="pause"}
            )
            * on (namespace, env, environment, team, master_name) group_left (failed_machine)
              topk by (namespace, env, environment, team, master_name) (
                1,
                (
                  redis:failed_machine:redis_failover_not_possible
                  and present_over_time(redis:failed_machine:redis_failover_not_possible[89s])
                )
                or on (namespace, env, environment, team, master_name)
                  group by (namespace, env, environment, team, master_name) (redis_sentinel_failover_possible)
              )
          )
          unless on (namespace, env, environment, team, master_name) (
            (
              ALERTS{alertname=~"Redis(NoMaster|SplitBrain|SentinelsDisagree|LostWithSite)",alertstate="firing"}
              or (
                ALERTS_FOR_STATE{alertname="RedisSentinelsDisagree"} > time() - 180
                unless changes(ALERTS_FOR_STATE{alertname="RedisSentinelsDisagree"}[8m]) > 0
              )
            )
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"}
          )
          unless (
            (
              abs(
                redis:since_timestamp_seconds:redis_failover_not_possible
                - on (namespace, env, environment, team, master_name) group_left ()
                  max by (namespace, env, environment, team, master_name) (
                    (
                      min_over_time(ALERTS_FOR_STATE{alertname=~"SiteLost|RedisBehindLink"}[10m])
                      and ignoring (alertstate) ALERTS{alertname=~"SiteLost|RedisBehindLink",alertstate="firing"}
                    ) - 60
                  )
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              ((ALERTS_FOR_STATE{alertname=~"SiteLost|RedisBehindLink"} or redis:since_timestamp_seconds:redis_failover_not_possible or ha_open_outage_seconds{exported_service=""} or site_check_failure_info) unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: the Sentinels cannot fail over safely:{{ with printf "group by (is)
            (ha_cause_info{service='redis',scope=%q,who='',cause!~'often_down|fails_often|unconfirmed',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }} {{ sortByLabel "is"
            . | first | label "is" }}{{ else }}{{ range printf "topk(1,
            redis:failover_blocked:fresh{master_name=%q,namespace=%q,env=%q,environment=%q,team=%q})" $labels.master_name
            $labels.namespace $labels.env $labels.environment $labels.team | query }} {{ .Labels.reason }}{{ end }}{{ end
            }}{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            If the master failed now, no replica with the data would be promoted, whatever SENTINEL CKQUORUM reports{{ range
            printf "group by (cause, who, is)
            (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisReplicaMissing',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} or
            ha_cause_info{service='redis',scope=%q,cause=~'no_room|certificate_expired',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team $labels.master_name
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with
            .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. Fix that before any work on the master.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/RedisFailoverNotPossible.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisFailoverNotPossible.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # These replicas receive no writes, so their data grows older.
      - alert: RedisReplicationLoop
        expr: >-
          (
            max by (namespace, env, environment, team, master_name) (
              redis_sentinel_replication_loop and present_over_time(redis_sentinel_replication_loop[89s])
            ) == 1
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisReplicationLoop",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: replication loop: some replicas follow each other instead of the master{{ range printf
            "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            What clients write to the master does not reach these replicas. If one of them is promoted, those writes are
            lost. Compare their keys with the master's first, because a new master replaces their data.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/RedisReplicationLoop.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisReplicationLoop.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A node's own series do not name its master, so the rules add that label. Two sites may use one address.
      - record: redis:aof_off
        expr: >-
          max by (namespace, env, environment, team, master_name, node) (
            redis_sentinel_persistence_aof_enabled
            * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
              topk by (namespace, env, environment, team, job, instance, node) (1, redis_sentinel_node_up >= bool 0)
          ) == 0

      # A master then refuses writes, and a restart loses whatever is not in the file. A node's own series do not name its
      # master, so the rules add that label. Two sites may use one address.
      - alert: RedisAofWriteFailing
        expr: >-
          (
            max by (namespace, env, environment, team, master_name, node) (
              (redis_sentinel_persistence_aof_write_ok and present_over_time(redis_sentinel_persistence_aof_write_ok[89s]))
              * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
                topk by (namespace, env, environment, team, job, instance, node) (1, redis_sentinel_node_up >= bool 0)
            ) == 0
          )
          unless redis:aof_off
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisAofWriteFailing",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: cannot write its append-only file{{ range printf "group by
            (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            The node refuses writes and even PING. Usually the disk is full. A replica stops, or loses the newer writes at a
            restart. Free space on the disk that CONFIG GET dir names, but delete none of its data files.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/RedisAofWriteFailing.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisAofWriteFailing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The rejected commands of three minutes, by error. A failover causes a few of these errors for up to a minute, which
      # is shorter than the alerts wait. Errors count only while they continue, so that short bursts do not add up to a
      # lasting failure. A node's own series do not name its master, so the rules add that label. Two sites may use one
      # address.
      - record: redis:node_errors:increase3m
        expr: >-
          max by (namespace, env, environment, team, master_name, node, error) (
            (
              increase(redis_sentinel_node_errors_total{error=~"MISCONF|NOREPLICAS|OOM|READONLY"}[3m])
              unless redis_sentinel_node_errors_total == redis_sentinel_node_errors_total offset 90s
            )
            * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
              topk by (namespace, env, environment, team, job, instance, node) (1, redis_sentinel_node_up >= bool 0)
          ) > 0

      # Whether the rejections are a large share of the work.
      - record: redis:harmful_rejections
        expr: max by (namespace, env, environment, team, master_name, node, kind) (redis_sentinel_rejections_harmful)

      # The node responds, so Sentinel does not replace it. A few rejections beside much accepted work do not page.
      - alert: RedisWritesRefused
        expr: >-
          redis:node_errors:increase3m{error!~"READONLY|MISCONF"} and present_over_time(redis:node_errors:increase3m[89s])
          unless on (namespace, env, environment, team, master_name, node) (
            redis:harmful_rejections{kind="writes"} == 0
            unless on (namespace, env, environment, team, master_name, node) (
              max_over_time(redis_sentinel_rejections_harmful{kind="writes"}[5m]) == 1
              and on (namespace, env, environment, team, master_name, node)
                ALERTS{alertname="RedisWritesRefused",alertstate="firing"}
            )
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisWritesRefused",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, node, error) (
            max by (namespace, env, environment, team, node, error) (irate(redis_sentinel_node_errors_total[3m])) == 0
            unless on (namespace, env, environment, team, node, error) (
              changes(ALERTS_FOR_STATE{alertname="RedisWritesRefused"}[1h]) > 0
              or ALERTS{alertname="RedisWritesRefused",alertstate="firing"}
            )
          )
        for: 4m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: refused writes with {{ $labels.error }} {{ $value | humanize }}
            times in the last three minutes{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            OOM: it has reached its memory limit and may not evict anything. NOREPLICAS: fewer replicas follow it than
            min-replicas-to-write requires{{ range printf "group by (cause, who, is)
            (ha_cause_info{service='redis',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who"
            }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. Find out what has grown, or why the
            replicas are not connected.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/RedisWritesRefused.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisWritesRefused.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A writable replica returns no error, and the writes are lost all the same.
      - alert: RedisReadOnlyErrors
        expr: >-
          (
            (
              redis:node_errors:increase3m{error="READONLY"} and present_over_time(redis:node_errors:increase3m[89s])
              unless on (namespace, env, environment, team, master_name, node) (
                redis:harmful_rejections{kind="writes"} == 0
                unless on (namespace, env, environment, team, master_name, node) (
                  max_over_time(redis_sentinel_rejections_harmful{kind="writes"}[5m]) == 1
                  and on (namespace, env, environment, team, master_name, node)
                    ALERTS{alertname="RedisReadOnlyErrors",alertstate="firing"}
                )
              )
            )
            or on (namespace, env, environment, team, master_name, node) (
              max by (namespace, env, environment, team, master_name, node) (
                increase(redis_sentinel_replication_local_writes_total[3m])
              )
              and on (namespace, env, environment, team, master_name, node) label_replace(
                label_replace(
                  ha_cause_info{service="redis",cause="writes_stay_on_replica",exported_service=""}
                  and present_over_time(ha_cause_info[89s]),
                  "node", "$1", "who", "(.+)"
                ),
                "master_name", "$1", "scope", "(.+)"
              )
            )
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisReadOnlyErrors",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, node, error) (
            max by (namespace, env, environment, team, node, error) (irate(redis_sentinel_node_errors_total[3m])) == 0
            unless on (namespace, env, environment, team, node, error) (
              changes(ALERTS_FOR_STATE{alertname="RedisReadOnlyErrors"}[1h]) > 0
              or ALERTS{alertname="RedisReadOnlyErrors",alertstate="firing"}
            )
          )
        for: 4m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: clients tried to write to this replica {{ $value | humanize }}
            times in the last three minutes{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            They {{ if $labels.error }}failed{{ else }}reach no other node{{ end }}, and are a large share of all writes.
            CLIENT LIST on this replica shows the clients. Point them at the master{{ range printf "group by (cause, who, is)
            (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisReadOnlyErrors',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})" $labels.master_name $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with .Labels.who }}{{ . }}: {{
            end }}{{ .Labels.is }}{{ end }}.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/RedisReadOnlyErrors.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisReadOnlyErrors.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The requests that a master has rejected in three minutes. Sentinels that cannot log in have an alert of their own.
      # Errors count only while they continue, so that short bursts do not add up to a lasting failure. A node's own series
      # do not name its master, so the rules add that label. Two sites may use one address.
      - record: redis:refused_clients:increase3m
        expr: >-
          (
            max by (namespace, env, environment, team, master_name, node, error) (
              (
                increase(redis_sentinel_node_errors_total{error=~"WRONGPASS|NOAUTH|NOPERM"}[3m])
                unless redis_sentinel_node_errors_total == redis_sentinel_node_errors_total offset 90s
              )
              * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
                topk by (namespace, env, environment, team, job, instance, node) (1, redis_sentinel_node_up >= bool 0)
            ) > 0
          )
          and on (namespace, env, environment, team, master_name, node) label_replace(
            label_replace(ha_active{service="redis",exported_service=""} == 1, "node", "$1", "holder", "(.+)"),
            "master_name", "$1", "scope", "(.+)"
          )
          and on (namespace, env, environment, team, master_name, node) (
            (redis:harmful_rejections{kind="clients"} and present_over_time(redis:harmful_rejections[89s])) == 1
            or (
              max_over_time(redis_sentinel_rejections_harmful{kind="clients"}[5m]) == 1
              and on (namespace, env, environment, team, master_name, node)
                ALERTS{alertname="RedisClientsRefused",alertstate="firing"}
            )
          )
          unless on (namespace, env, environment, team, master_name) (
            redis:failover_blocked:fresh{reason="sentinels_rejected"}
            and present_over_time(redis:failover_blocked:fresh[89s])
          )

      # The rejected clients cannot work. A client whose login fails often gets two kinds of error, so the kinds add up.
      # Thresholds: redis:refused_clients_tolerated = 30.
      - alert: RedisClientsRefused
        expr: >-
          (
            (redis:refused_clients:increase3m and present_over_time(redis:refused_clients:increase3m[89s])) > 30
            or on (namespace, env, environment, team, master_name, node) (
              redis:refused_clients:increase3m and present_over_time(redis:refused_clients:increase3m[89s])
              and on (namespace, env, environment, team, master_name, node) (
                sum by (namespace, env, environment, team, master_name, node) (
                  redis:refused_clients:increase3m and present_over_time(redis:refused_clients:increase3m[89s])
                ) > 30
              )
            )
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisClientsRefused",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, node, error) (
            max by (namespace, env, environment, team, node, error) (irate(redis_sentinel_node_errors_total[3m])) == 0
            unless on (namespace, env, environment, team, node, error) (
              changes(ALERTS_FOR_STATE{alertname="RedisClientsRefused"}[1h]) > 0
              or ALERTS{alertname="RedisClientsRefused",alertstate="firing"}
            )
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: the master refused clients with {{ $labels.error }} {{ $value |
            humanize }} times in the last three minutes{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            That is a large share of its work. ACL LOG on the master names the users and their addresses{{ range printf
            "group by (cause, who, is)
            (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisClientsRefused',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} or
            ha_cause_info{service='redis',scope=%q,cause=~'application_rejected|application_fails',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team $labels.master_name
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with
            .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}.{{ with query "sentinel:links{runbooks!=''}" }} {{
            first . | label "runbooks" }}runbooks/RedisClientsRefused.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisClientsRefused.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The nodes that have unsaved changes, and whose next snapshot is overdue. A node's own series do not name its master,
      # so the rules add that label. Two sites may use one address. Thresholds: redis:snapshot_patience_seconds = 7200.
      - record: redis:unsaved_changes:stale
        expr: >-
          (
            max by (namespace, env, environment, team, master_name, node) (
              redis_sentinel_persistence_unsaved_changes
              * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
                topk by (namespace, env, environment, team, job, instance, node) (1, redis_sentinel_node_up >= bool 0)
            ) > 0
          )
          and (
            (
              time()
              - max by (namespace, env, environment, team, master_name, node) (
                redis_sentinel_persistence_rdb_last_save_timestamp_seconds
                * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
                  topk by (namespace, env, environment, team, job, instance, node) (1, redis_sentinel_node_up >= bool 0)
              )
            ) > 7200
          )

      # A restart would lose that data. A replica that is never promoted endangers no data. A node's own series do not name
      # its master, so the rules add that label. Two sites may use one address.
      - alert: RedisPersistenceOff
        expr: >-
          (
            label_replace(redis:aof_off, "kind", "aof", "", "")
            or label_replace(redis:unsaved_changes:stale, "kind", "rdb", "", "")
            or label_replace(redis:unsaved_changes:stale and redis:aof_off, "kind", "any", "", "")
          )
          and on (namespace, env, environment, team, master_name, kind) (
            max by (namespace, env, environment, team, master_name, kind) (redis_sentinel_expected_persistence) == 1
          )
          unless on (namespace, env, environment, team, master_name, node) (
            max by (namespace, env, environment, team, master_name, node) (
              redis_sentinel_node_replica_priority
              * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
                topk by (namespace, env, environment, team, job, instance, node) (1, redis_sentinel_node_up >= bool 0)
            ) == 0
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: does not save its data (expected persistence: {{ $labels.kind }}){{
            range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            The exporter's configuration says that the data must survive a restart. This node writes no append-only file, or
            has saved no snapshot for hours. If a master restarts empty, its replicas become empty, too. Switch it on with
            CONFIG SET, without a restart, or for a cache set persistence: none (SENTINEL_PERSISTENCE=none).{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/RedisPersistenceOff.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisPersistenceOff.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: redis-sentinel-normal-2
    interval: 15s
    rules:
      # The time of the last failover, if it lost writes.
      - record: redis:loss_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, scope) (
            (
              (
                ha_last_failover_timestamp_seconds{service="redis",exported_service=""}
                - on (namespace, env, environment, team, job, instance) group_left ()
                  max by (namespace, env, environment, team, job, instance) (
                    sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                  )
              )
              or ha_last_failover_timestamp_seconds{service="redis",exported_service=""}
            )
            and on (namespace, env, environment, team, job, instance, scope) (
              ha_last_failover_lost_low_seconds{service="redis",exported_service=""} > 0
              or label_replace(redis_sentinel_last_failover_lost_low_writes > 0, "scope", "$1", "master_name", "(.+)")
            )
          )

      # The next snapshot may replace the last copy.
      - alert: RedisDatasetReset
        expr: >-
          max by (namespace, env, environment, team, master_name, node, kind) (
            label_replace(label_replace(label_replace(
              ha_cause_level_info{cause_alert="RedisDatasetReset",exported_service=""}
              and present_over_time(ha_cause_level_info[89s]), "node", "$1", "who", "(.+)"),
              "master_name", "$1", "scope", "(.+)"), "kind", "$1", "cause", "(lost_again)|.*"
            )
          )
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: lost data{{ if $labels.kind }} again{{ with printf "group by
            (cause, who, is)
            (ha_cause_level_info{scope=%q,who=%q,cause_alert='RedisDatasetReset',cause='lost_again',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.node $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}{{ else }}{{ with
            printf "group by (cause, who, is)
            (ha_cause_level_info{scope=%q,who=%q,cause_alert='RedisDatasetReset',cause!='lost_again',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.node $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}{{ end }}{{ range
            printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            Copy each node's data directory now, before a snapshot or a rewrite replaces the old files. If a node still has
            the data, run SAVE there and copy its dump.rdb elsewhere. Do not stop or restart it. If the loss was intended,
            the status page gives accept_data_loss and, unless the database is inferred, transient. If the whole server is a
            cache, set persistence: none (SENTINEL_PERSISTENCE=none).{{ with query "sentinel:links{runbooks!=''}" }} {{ first
            . | label "runbooks" }}runbooks/RedisDatasetReset.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisDatasetReset.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The clients' writes probably fail, too. The best result of the exporters that see the master up counts, because the
      # others may have a network problem. Outages of the master and missing rights do not count. Thresholds:
      # redis:canary_patience_seconds = 60.
      - alert: RedisCanaryFailing
        expr: >-
          (
            min by (namespace, env, environment, team, master_name) (
              (
                (
                  increase(redis_sentinel_canary_unavailable_seconds_total[3m])
                  - on (namespace, env, environment, team, job, instance, master_name) group_left ()
                    max by (namespace, env, environment, team, job, instance, master_name) (
                      label_replace(
                        increase(ha_unavailable_seconds_total{service="redis",exported_service=""}[3m]),
                        "master_name", "$1", "scope", "(.+)"
                      )
                    )
                )
                or increase(redis_sentinel_canary_unavailable_seconds_total[3m])
              )
              and on (namespace, env, environment, team, job, instance, master_name)
                label_replace(ha_service_up{service="redis",exported_service=""} == 1, "master_name", "$1", "scope", "(.+)")
            )
            > (
              60
              * (
                (
                  group by (namespace, env, environment, team, master_name) (
                    ALERTS{alertname="RedisCanaryFailing",alertstate="firing"}
                  ) / 2
                )
                or
                  group by (namespace, env, environment, team, master_name) (redis_sentinel_canary_unavailable_seconds_total)
              )
            )
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisCanaryFailing",alertstate="firing"}
          )
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: the master looks healthy, but test writes failed for {{ $value | humanizeDuration }}
            of the last three minutes{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            The exporter's canary writes as a client does, and fails, although the node reports that it is a writable master.
            Clients have the same problem: writes are refused, the master's address cannot be reached, or the master hangs
            for moments. Try a write from an application's host.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . |
            label "runbooks" }}runbooks/RedisCanaryFailing.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisCanaryFailing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisSentinelTilt
        expr: >-
          max by (namespace, env, environment, team, deployment, sentinel) (
            redis_sentinel_condition{condition="RedisSentinelTilt"} and present_over_time(redis_sentinel_condition[89s])
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.sentinel }}: this Sentinel went into TILT{{ with $labels.deployment }} (deployment {{ . }}){{ end }}
          description: >-
            Its process was paused for two seconds, or its clock jumped. For 30 s it takes no part in failovers. Its host may
            be overloaded, may have been suspended, or may set its clock in steps.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisSentinelTilt.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # It does not wait, because the next snapshot replaces the last copy.
      - alert: RedisDataMayBeLost
        expr: >-
          max by (namespace, env, environment, team, master_name, node, kind) (
            redis_sentinel_condition{condition="RedisDataMayBeLost"} and present_over_time(redis_sentinel_condition[89s])
          )
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: lost data{{ if $labels.kind }}: it has evicted keys at maxmemory{{
            else }} that may have been a cache{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{scope=%q,who=%q,cause_alert='RedisDataMayBeLost',cause!='evicted',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.node $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}{{ end }}{{ range
            printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            Unless that is intended, copy its data directory now, before a snapshot or a rewrite replaces the old files.
            Otherwise the status page gives accept_data_loss and, unless the database is inferred, transient. If the whole
            server is a cache, set persistence: none (SENTINEL_PERSISTENCE=none).
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisDataMayBeLost.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - record: redis:new_clients_checked:fresh
        expr: >-
          max by (namespace, env, environment, team, master_name) (
            redis_sentinel_new_clients_checked and present_over_time(redis_sentinel_new_clients_checked[89s])
          )

      # The masters and routes whose state is unknown, and the deployments with more masters than an exporter monitors. Each
      # monitored master has ha_look_interval_seconds, also while its state is unknown.
      - record: redis:without_verdict
        expr: >-
          (
            max by (namespace, env, environment, team, service, scope) (
              ha_look_interval_seconds{service="redis",exported_service=""}
            )
            unless max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service="redis",exported_service=""} and present_over_time(ha_service_up[89s])
            )
          )
          or (
            max by (namespace, env, environment, team, service, scope) (
              ha_look_interval_seconds{service="redis_rw",exported_service=""}
            )
            and on (namespace, env, environment, team, scope) (
              max by (namespace, env, environment, team, service, scope) (
                ha_service_up{service="redis",exported_service=""} and present_over_time(ha_service_up[89s])
              ) == 1
            )
            unless max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service="redis_rw",exported_service=""} and present_over_time(ha_service_up[89s])
            )
          )
          or (
            max by (namespace, env, environment, team, service, scope) (
              ha_look_interval_seconds{service="redis",exported_service=""}
            )
            and on (namespace, env, environment, team, scope) label_replace(
              (redis:new_clients_checked:fresh and present_over_time(redis:new_clients_checked:fresh[89s])) == 0,
              "scope", "$1", "master_name", "(.+)"
            )
          )
          or label_replace(
            max by (namespace, env, environment, team, deployment) (redis_sentinel_unwatched_masters) > 0,
            "scope", "$1", "deployment", "(.+)"
          )

      # When the fault began, also if its alert is held back.
      - record: redis:since_timestamp_seconds:redis_nobody_looking
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(0 * redis:without_verdict + 1e9, "is_mark", "yes", "", "")
              or time() - last_over_time(redis:since_timestamp_seconds:redis_nobody_looking[2m])
            ) >= 1e9
          )

      # An outage would go unnoticed.
      - alert: RedisNobodyLooking
        expr: >-
          redis:without_verdict and present_over_time(redis:without_verdict[89s])
          unless on (namespace, env, environment, team, scope) (
            label_join(
              ALERTS{alertname=~"Redis(NoMaster|SplitBrain|LostWithSite)",alertstate="firing"},
              "scope", "", "master_name"
            )
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="RedisNobodyLooking",alertstate="firing"}
          )
          unless (
            (
              abs(
                redis:since_timestamp_seconds:redis_nobody_looking
                - on (namespace, env, environment, team, scope) group_left ()
                  max by (namespace, env, environment, team, scope) (
                    label_join(
                      (
                        min_over_time(ALERTS_FOR_STATE{alertname="RedisBehindLink"}[10m])
                        and ignoring (alertstate) ALERTS{alertname="RedisBehindLink",alertstate="firing"}
                      ) - 60,
                      "scope", "", "master_name"
                    )
                  )
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              ((ALERTS_FOR_STATE{alertname="RedisBehindLink"} or redis:since_timestamp_seconds:redis_nobody_looking or ha_open_outage_seconds{exported_service=""} or site_check_failure_info) unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="RedisNobodyLooking",alertstate="firing"}
          )
          unless (
            (
              abs(
                redis:since_timestamp_seconds:redis_nobody_looking
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  (
                    time()
                    - (
                      ha_open_outage_seconds{service="site",exported_service=""}
                      < clamp_max(ha_rto_objective_seconds{exported_service=""}, 300) - 30
                    )
                  )
                  and on (namespace, env, environment, team) ALERTS{alertname="SiteFailoverAwaited"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="RedisNobodyLooking",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: {{ if $labels.deployment }}{{ $value }} master{{ if ne $value 1.0 }}s{{ end }} too many{{
            else }}the state of the {{ if eq $labels.service "redis_rw" }}route to the {{ end }}master is unknown, although
            an exporter polls it every {{ $value | humanizeDuration }}{{ end }}{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            The exporter runs, but would not notice a failure{{ range printf "group by (cause, who, is)
            (ha_cause_info{service='redis',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{
            with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. Redis may be healthy. The exporter's status page
            shows the reason.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/RedisNobodyLooking.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisNobodyLooking.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When the fault began, also if its alert is held back.
      - record: redis:since_timestamp_seconds:redis_no_sentinel_answers
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                0 * (max by (namespace, env, environment, team, deployment) (redis_sentinel_answering_sentinels) == 0) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(redis:since_timestamp_seconds:redis_no_sentinel_answers[2m])
            ) >= 1e9
          )

      # After a start this may be the only alert, because the exporter learns the masters from the Sentinels. All exporters
      # give a deployment the same name.
      - alert: RedisNoSentinelAnswers
        expr: >-
          max by (namespace, env, environment, team, deployment) (redis_sentinel_answering_sentinels) == 0
          unless (
            (
              abs(
                redis:since_timestamp_seconds:redis_no_sentinel_answers
                - on (namespace, env, environment, team, deployment) group_left ()
                  max by (namespace, env, environment, team, deployment) (
                    (
                      min_over_time(ALERTS_FOR_STATE{alertname=~"Redis(LostWithSite|BehindLink)"}[10m])
                      and ignoring (alertstate) ALERTS{alertname=~"Redis(LostWithSite|BehindLink)",alertstate="firing"}
                    ) - 60
                  )
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              ((ALERTS_FOR_STATE{alertname=~"Redis(LostWithSite|BehindLink)"} or redis:since_timestamp_seconds:redis_no_sentinel_answers or ha_open_outage_seconds{exported_service=""} or site_check_failure_info) unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, deployment)
              ALERTS{alertname="RedisNoSentinelAnswers",alertstate="firing"}
          )
          unless (
            (
              abs(
                redis:since_timestamp_seconds:redis_no_sentinel_answers
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  (
                    time()
                    - (
                      ha_open_outage_seconds{service="site",exported_service=""}
                      < clamp_max(ha_rto_objective_seconds{exported_service=""}, 300) - 30
                    )
                  )
                  and on (namespace, env, environment, team) ALERTS{alertname="SiteFailoverAwaited"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="RedisNoSentinelAnswers",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: "{{ $labels.deployment }}: no Sentinel responds to any exporter"
          description: >-
            The exporter runs, but every Sentinel of this deployment rejects it or does not respond. Masters, their addresses
            and failovers are unknown. Either all Sentinels are down, or the exporter's password, its rights or the network
            are wrong. Try a Sentinel from the exporter's host.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . |
            label "runbooks" }}runbooks/RedisNoSentinelAnswers.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisNoSentinelAnswers.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The proven loss of the last change of master. The next change replaces it in the exporter's series. Thresholds:
      # redis:event_window_seconds = 3600.
      - record: redis:lost_seconds:low
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            ha_last_failover_lost_low_seconds{service="redis",exported_service=""}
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
            )
          )

      # With the names of the change. If two exporters classify one change differently, a failover counts before a
      # switchover, and both count before a change that was not observed. Thresholds: redis:event_window_seconds = 3600.
      - record: redis:lost_writes:low
        expr: >-
          max by (namespace, env, environment, team, scope, to) (
            (
              label_replace(redis_sentinel_last_failover_lost_low_writes, "scope", "$1", "master_name", "(.+)")
              * on (namespace, env, environment, team, job, instance, scope) group_left (to)
                topk by (namespace, env, environment, team, job, instance, scope) (
                  1,
                  ha_last_failover_info{service="redis",exported_service=""}
                )
            )
            and on (namespace, env, environment, team, job, instance, scope) (
              (
                time()
                - (
                  (
                    ha_last_failover_timestamp_seconds{service="redis",exported_service=""}
                    - on (namespace, env, environment, team, job, instance) group_left ()
                      max by (namespace, env, environment, team, job, instance) (
                        sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                      )
                  )
                  or ha_last_failover_timestamp_seconds{service="redis",exported_service=""}
                )
              ) < 3600
            )
          )
          + on (namespace, env, environment, team, scope, to) group_left (from, kind) (
            0
            * topk by (namespace, env, environment, team, scope, to) (
              1,
              ha_last_failover_info{service="redis",kind="failover",exported_service=""}
              or 0 * ha_last_failover_info{service="redis",kind="switchover",exported_service=""}
              or -1 * ha_last_failover_info{service="redis",exported_service=""}
            )
          )

      # The largest loss of the last hour. Thresholds: redis:event_window_seconds = 3600.
      - record: redis:lost_seconds:max1h
        expr: >-
          max_over_time(redis:lost_seconds:low[1h])
          and on (namespace, env, environment, team, scope) time() - max_over_time(redis:loss_timestamp_seconds[1h]) < 3600

      # Thresholds: redis:event_window_seconds = 3600.
      - record: redis:lost_writes:max1h
        expr: >-
          max_over_time(redis:lost_writes:low[1h])
          and on (namespace, env, environment, team, scope) time() - max_over_time(redis:loss_timestamp_seconds[1h]) < 3600

      - record: redis:lost_seconds:missed
        expr: >-
          (redis:lost_seconds:max1h and present_over_time(redis:lost_seconds:max1h[89s]))
          > max by (namespace, env, environment, team, service, scope) (
            ha_rpo_objective_seconds{service="redis",exported_service=""}
          )

      # Lost test writes prove a loss even if the old master is gone. The counters of an exporter that has just started began
      # at 0, so their first sample is new, too. Thresholds: redis:counter_window_seconds = 300.
      - record: redis:canary_lost_writes
        expr: >-
          max by (namespace, env, environment, team, scope) (
            label_replace(
              redis_sentinel_recent_lost_writes{kind="canary"} > 0
              or redis_sentinel_canary_lost_writes_total - min_over_time(redis_sentinel_canary_lost_writes_total[5m]) > 0
              or (
                redis_sentinel_canary_lost_writes_total > 0
                and on (namespace, env, environment, team, job, instance) (
                  sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds < 300
                )
              ),
              "scope", "$1", "master_name", "(.+)"
            )
          )

      # This only adds the label of a machine with which several services have failed.
      - record: redis:failed_machine:redis_writes_lost
        expr: >-
          group by (namespace, env, environment, team, scope, failed_machine) (
            last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[65m])
          )
          and on (namespace, env, environment, team, failed_machine) (
            count by (namespace, env, environment, team, failed_machine) (
              group by (namespace, env, environment, team, scope, failed_machine) (
                last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[65m])
              )
            ) > 1
          )
          and on (namespace, env, environment, team, scope) (
            count by (namespace, env, environment, team, scope) (
              group by (namespace, env, environment, team, scope, failed_machine) (
                last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[65m])
              )
            ) == 1
          )

      # The clients saw no error. The exporter knows whether the loss matters, and if it stops, its last assessment applies.
      # The exporter's own record of a loss, if no scrape has shown the change of master behind it. That record outlasts
      # later changes and a pause of Prometheus. It may also outlast a loss that has been paged by a moment.
      - alert: RedisWritesLost
        expr: >-
          (
            (
              (redis:lost_writes:max1h and present_over_time(redis:lost_writes:max1h[89s])) > 0
              or on (namespace, env, environment, team, scope) (
                max by (namespace, env, environment, team, scope, kind) (
                  label_replace(
                    last_over_time(redis_sentinel_recent_lost_writes{kind="failover"}[4m]) > 0,
                    "scope", "$1", "master_name", "(.+)"
                  )
                )
                unless on (namespace, env, environment, team, scope) max_over_time(redis:lost_writes:max1h[5m]) > 0
              )
              or on (namespace, env, environment, team, scope) (
                redis:canary_lost_writes and present_over_time(redis:canary_lost_writes[89s])
              )
            )
            unless on (namespace, env, environment, team, scope) (
              label_replace(
                max by (namespace, env, environment, team, master_name) (redis_sentinel_recent_lost_writes)
                or max by (namespace, env, environment, team, master_name) (
                  last_over_time(redis_sentinel_recent_lost_writes[65m])
                ),
                "scope", "$1", "master_name", "(.+)"
              ) == 0
            )
          )
          * on (namespace, env, environment, team, scope) group_left (failed_machine)
            topk by (namespace, env, environment, team, scope) (
              1,
              (redis:failed_machine:redis_writes_lost and present_over_time(redis:failed_machine:redis_writes_lost[89s]))
              or on (namespace, env, environment, team, scope) group by (namespace, env, environment, team, scope) (
                (redis:lost_writes:max1h and present_over_time(redis:lost_writes:max1h[89s]))
                or (redis:canary_lost_writes and present_over_time(redis:canary_lost_writes[89s]))
                or label_replace(last_over_time(redis_sentinel_recent_lost_writes[4m]), "scope", "$1", "master_name", "(.+)")
              )
            )
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: at least {{ $value | humanize }} {{ if $labels.to }}writes were lost when {{ $labels.to }}
            took over from {{ $labels.from }} ({{ $labels.kind }}){{ else if $labels.kind }}writes were lost in a change or
            restart of the master{{ else }}test {{ if eq $value 1.0 }}write is{{ else }}writes are{{ end }} gone{{ end }}{{
            range printf "redis:lost_seconds:missed{scope=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.scope
            $labels.namespace $labels.env $labels.environment $labels.team | query }}, {{ .Value | humanizeDuration }} of
            work and more than the objective allows{{ end }}{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            Writes that were confirmed to clients are gone. A switchover on a busy master does this unless its writes are
            stopped first, as the runbook describes. Test writes are those of the exporter's canary: they are also lost if
            the data set is reset, or if a restart loses the last second.{{ with query "sentinel:links{runbooks!=''}" }} {{
            first . | label "runbooks" }}runbooks/RedisWritesLost.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisWritesLost.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: redis-sentinel-normal-3
    interval: 15s
    rules:
      # The exporters on a site that is lost or cut off. The alert on that site covers them for a day.
      - record: redis:exporters_out_of_reach
        expr: >-
          count by (namespace, env, environment, team, job, instance) (
            label_replace(up{job="redis-sentinel"}, "exporter_host", "$1", "instance", "(.+):[0-9]+")
            and on (namespace, env, environment, team, exporter_host) (
              label_replace(last_over_time(site_observer_info[1d]), "exporter_host", "$1", "instance", "(.+):[0-9]+")
              and on (namespace, env, environment, team, target_site)
                ALERTS{alertname=~"SiteLost|SiteLinkDown|SiteStandbyNotReady"}
              unless on (namespace, env, environment, team, target_site) (
                site_observer_info and present_over_time(site_observer_info[89s])
              )
            )
          )

      # Without an exporter, an outage would go unnoticed. The rule reads redis_sentinel_answering_sentinels or
      # redis_sentinel_replication_lag_objective_bytes only to recognise the exporter, so another program in this job does
      # not replace it. An environment needs an exporter if it has a target in this job, or had an exporter in any job within
      # the last day. If the same job and instance now respond with other environment labels, the exporter was only
      # relabelled, and the old environment does not page. It does page if a target with that job and instance is down, or if
      # several environments have used that address at once. Thresholds: redis:shared_address_seconds = 900.
      - alert: RedisNoExporter
        expr: >-
          label_replace(
            (
              group by (namespace, env, environment, team) (
                (
                  last_over_time(redis_sentinel_answering_sentinels[1d])
                  or last_over_time(redis_sentinel_replication_lag_objective_bytes[1d])
                )
                unless on (job, instance) (
                  (redis_sentinel_answering_sentinels or redis_sentinel_replication_lag_objective_bytes)
                  unless on (job, instance) (
                    up == 0
                    or (
                      (
                        300
                        * count_over_time(
                          (count by (job, instance) (group by (namespace, env, environment, team, job, instance) (redis_sentinel_answering_sentinels)) > 1)[1d:5m]
                        )
                      ) > 900
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team) (
                redis_sentinel_answering_sentinels or redis_sentinel_replication_lag_objective_bytes
                or (
                  sentinel_exporter_build_info{job="redis-sentinel"}
                  and on (namespace, env, environment, team, job, instance) (
                    last_over_time(redis_sentinel_answering_sentinels[1d])
                    or last_over_time(redis_sentinel_replication_lag_objective_bytes[1d])
                  )
                )
              )
            )
            or (
              group by (namespace, env, environment, team) (up{job="redis-sentinel"})
              unless on (namespace, env, environment, team) (
                up{job="redis-sentinel"} == 1 or redis_sentinel_answering_sentinels
                or redis_sentinel_replication_lag_objective_bytes
              )
            )
            or (
              absent(up{job="redis-sentinel"})
              unless on () (
                last_over_time(redis_sentinel_answering_sentinels[1d])
                or last_over_time(redis_sentinel_replication_lag_objective_bytes[1d])
              )
            ),
            "job", "redis-sentinel", "", ""
          )
          unless (
            (
              count by (namespace, env, environment, team, job) (redis:exporters_out_of_reach)
              == count by (namespace, env, environment, team, job) (up{job="redis-sentinel"})
            )
            unless on (namespace, env, environment, team, job) ALERTS{alertname="RedisNoExporter",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
          job: redis-sentinel
        annotations:
          summary: "redis-sentinel: no exporter responds"
          description: >-
            Prometheus cannot scrape any exporter of this kind, or has no target for it. Redis is not monitored, and no other
            alert of this rule file can fire. Start the exporter, which also serves the runbook.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/RedisNoExporter.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisNoExporter.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Thresholds: redis:fails_often_ratio = 0.025.
      - alert: ServiceFailsOften
        expr: >-
          label_join(
            max by (namespace, env, environment, team, scope) (
              min by (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"redis|redis_rw",exported_service=""}
                and present_over_time(ha_downtime_ratio[89s])
                and on (namespace, env, environment, team, job, instance, service, scope)
                  ha_cause_level_info{cause_alert="ServiceFailsOften",exported_service=""}
              )
              and on (namespace, env, environment, team, scope) (
                (redis:failing_again and present_over_time(redis:failing_again[89s])) > 0.025
                or ALERTS{alertname="ServiceFailsOften",component="redis"}
              )
            ),
            "master_name", "", "scope"
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|LostWithSite|OftenDown|BehindLink)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: down for {{ $value | humanizePercentage }} of the time{{ with printf "group by (cause, who,
            is)
            (ha_cause_level_info{service=~'redis|redis_rw',scope=%q,cause_alert='ServiceFailsOften',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}{{ range printf "group by
            (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            Outages keep recurring, and have taken more than a twentieth of the time. The status page lists them, with their
            causes where they are known.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServiceFailsOften.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The last change of master that each exporter reports, with its names. The next rule remembers them for an hour,
      # because the next change replaces them.
      - record: redis:change_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope, from, to, kind) (
            ha_last_failover_info{service="redis",exported_service=""}
            * ignoring (from, to, kind) group_left () (
              (
                ha_last_failover_timestamp_seconds{service="redis",exported_service=""}
                - on (namespace, env, environment, team, job, instance) group_left ()
                  max by (namespace, env, environment, team, job, instance) (
                    sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                  )
              )
              or ha_last_failover_timestamp_seconds{service="redis",exported_service=""}
            )
          )

      - record: redis:change_timestamp_seconds:max1h
        expr: max_over_time(redis:change_timestamp_seconds[1h])

      # Each change once. If one exporter reports a failover and another a switchover, the failover counts. A change that an
      # exporter did not observe is ignored if another one observed it. Thresholds: redis:counter_window_seconds = 300.
      - record: redis:changes
        expr: >-
          (
            (
              redis:change_timestamp_seconds:max1h{kind="switchover"}
              unless ignoring (kind) (
                abs(
                  (
                    redis:change_timestamp_seconds:max1h{kind="switchover"}
                    and present_over_time(redis:change_timestamp_seconds:max1h[89s])
                  )
                  - ignoring (kind) (
                    redis:change_timestamp_seconds:max1h{kind="failover"}
                    and present_over_time(redis:change_timestamp_seconds:max1h[89s])
                  )
                ) < 300
              )
            )
            or (
              redis:change_timestamp_seconds:max1h{kind="unseen"}
              unless (
                abs(
                  (
                    redis:change_timestamp_seconds:max1h{kind="unseen"}
                    and present_over_time(redis:change_timestamp_seconds:max1h[89s])
                  )
                  - on (namespace, env, environment, team, service, scope, to) group_left ()
                    max by (namespace, env, environment, team, service, scope, to) (
                      redis:change_timestamp_seconds:max1h{kind!="unseen"}
                      and present_over_time(redis:change_timestamp_seconds:max1h[89s])
                    )
                ) < 300
              )
            )
            or redis:change_timestamp_seconds:max1h{kind="failover"}
          )
          and present_over_time(redis:change_timestamp_seconds:max1h[89s])

      # A restart drops every connection, even if it is too quick for a failover. The rule subtracts instead of using
      # increase(), which extrapolates. A node that is down has no counter. A node's own series do not name its master, so
      # the rules add that label. Two sites may use one address.
      - record: redis:restarts:increase1h
        expr: >-
          max by (namespace, env, environment, team, master_name, node) (
            (last_over_time(redis_sentinel_node_restarts_total[5m]) - min_over_time(redis_sentinel_node_restarts_total[1h]))
            * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
              topk by (namespace, env, environment, team, job, instance, node) (1, redis_sentinel_node_up >= bool 0)
          )

      # This only adds the label of a machine with which several services have failed.
      - record: redis:failed_machine:redis_failover
        expr: >-
          label_replace(
            group by (namespace, env, environment, team, scope, failed_machine) (
              last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[65m])
            )
            and on (namespace, env, environment, team, failed_machine) (
              count by (namespace, env, environment, team, failed_machine) (
                group by (namespace, env, environment, team, scope, failed_machine) (
                  last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[65m])
                )
              ) > 1
            )
            and on (namespace, env, environment, team, scope) (
              count by (namespace, env, environment, team, scope) (
                group by (namespace, env, environment, team, scope, failed_machine) (
                  last_over_time(ha_failed_machine_info{service="redis",exported_service=""}[65m])
                )
              ) == 1
            ),
            "master_name", "$1", "scope", "(.+)"
          )

      # Thresholds: redis:repeated_restarts = 3.
      - alert: RedisNodeRestarting
        expr: >-
          ((redis:restarts:increase1h and present_over_time(redis:restarts:increase1h[89s])) >= 3)
          * on (namespace, env, environment, team, master_name) group_left (failed_machine)
            topk by (namespace, env, environment, team, master_name) (
              1,
              (redis:failed_machine:redis_failover and present_over_time(redis:failed_machine:redis_failover[89s]))
              or on (namespace, env, environment, team, master_name)
                group by (namespace, env, environment, team, master_name) (
                  redis:restarts:increase1h and present_over_time(redis:restarts:increase1h[89s])
                )
            )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: {{ $labels.node }} restarted {{ $value }} times within an hour{{ range printf "group
            by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: Each restart ended all its connections. Its log, or the kernel's, shows why it stops.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisNodeRestarting.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A switchover is intended. It raises no alert, and does not end the alert of an earlier failover. RedisWritesLost
      # reports its loss. Thresholds: redis:event_window_seconds = 3600.
      - alert: RedisFailover
        expr: >-
          (
            (
              time()
              - topk by (namespace, env, environment, team, service, scope) (
                1,
                redis:changes{kind!="switchover"} and present_over_time(redis:changes[89s])
              )
            ) < 3600
          )
          * on (namespace, env, environment, team, scope) group_left (failed_machine)
            topk by (namespace, env, environment, team, scope) (
              1,
              (redis:failed_machine:redis_failover and present_over_time(redis:failed_machine:redis_failover[89s]))
              or on (namespace, env, environment, team, scope)
                group by (namespace, env, environment, team, scope) (redis:changes and present_over_time(redis:changes[89s]))
            )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: {{ $labels.to }} took over from {{ $labels.from }} ({{ $labels.kind }}) at {{ (printf
            "vector(time() - %f)" $value | query | first | value | toTime).Format "15:04" }} UTC{{ range printf "group by
            (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            {{ if eq $labels.kind "unseen" }}No exporter observed the change, so its cause is unknown.{{ else }}A replica was
            promoted.{{ range printf
            "max(ha_last_failover_outage_seconds{service='redis',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on (job, instance, service, scope)
            ha_last_failover_info{kind='failover',to=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.to $labels.namespace
            $labels.env $labels.environment $labels.team | query }} Downtime: about {{ .Value | humanizeDuration }}.{{ end
            }}{{ range printf
            "max(ha_last_failover_lost_low_seconds{service='redis',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on (job, instance, service, scope)
            ha_last_failover_info{kind='failover',to=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.to $labels.namespace
            $labels.env $labels.environment $labels.team | query }} Lost writes: at least {{ .Value | humanizeDuration }}.{{
            end }}{{ range printf
            "max(ha_last_failover_lost_high_seconds{service='redis',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on (job, instance, service, scope)
            ha_last_failover_info{kind='failover',to=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team $labels.to $labels.namespace
            $labels.env $labels.environment $labels.team | query }} At most: {{ .Value | humanizeDuration }}.{{ end }} Check
            that the former master follows the new one.{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisFailover.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - record: redis:end_timestamp_seconds
        expr: >-
          (
            ha_last_outage_end_timestamp_seconds{service="redis",exported_service=""}
            - on (namespace, env, environment, team, job, instance) group_left ()
              max by (namespace, env, environment, team, job, instance) (
                sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
              )
          )
          or ha_last_outage_end_timestamp_seconds{service="redis",exported_service=""}

      # How long the last outage can have been: the lowest sum of an upper bound and the width of its range. An exporter that
      # was blind for a part of it has a wide range or no upper bound, and so limits nothing.
      - record: redis:outage_limit_seconds
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            (
              (
                2 * ha_last_outage_high_seconds{exported_service=""} - ha_last_outage_low_seconds{exported_service=""}
                or ha_last_outage_low_seconds{exported_service=""} + 1e9
              )
              and (
                (redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s]))
                >= on (namespace, env, environment, team, service, scope) group_left ()
                  max by (namespace, env, environment, team, service, scope) (
                    (redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s]))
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
                      count_over_time(ha_service_up{service="redis",exported_service=""}[5m])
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
                    (redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s]))
                    - ha_last_outage_low_seconds{exported_service=""}
                  )
              )
            )
          )

      # The highest lower bound within that limit. An exporter with a broken network path reports more. Thresholds:
      # redis:same_failure_seconds = 15, redis:event_window_seconds = 3600, redis:freshness_seconds = 90.
      - record: redis:last_outage_low_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            (
              (
                (
                  (redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s]))
                  - on (namespace, env, environment, team, scope) group_left ()
                    max by (namespace, env, environment, team, scope) (last_over_time(redis:site_lost_timestamp_seconds[1m]))
                ) >= 0
                < ha_last_outage_low_seconds{exported_service=""} - 15
              )
              or ha_last_outage_low_seconds{exported_service=""}
            )
            and time() - (redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s])) < 3600
            unless (
              ha_last_outage_low_seconds{exported_service=""}
              > on (namespace, env, environment, team, service, scope) group_left () (
                redis:outage_limit_seconds and present_over_time(redis:outage_limit_seconds[89s])
              )
            )
          )
          unless on (namespace, env, environment, team, service, scope) (
            (
              (
                (redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s]))
                <= on (namespace, env, environment, team, scope) group_left ()
                  max by (namespace, env, environment, team, scope) (
                    (
                      max_over_time(redis:behind_link[65m])
                      unless (
                        max_over_time(redis:behind_link[65m]) < last_over_time(redis:site_lost_timestamp_seconds[1m]) + 180
                      )
                    ) + 90
                  )
              )
              and on (namespace, env, environment, team) last_over_time(ALERTS{alertname="SiteLinkDown"}[65m])
            )
            or (
              ha_last_outage_low_seconds{service="redis",exported_service=""} > 90
              and on (namespace, env, environment, team) last_over_time(ALERTS{alertname="SiteLinkDown"}[1d])
              and on (namespace, env, environment, team, service, scope) (
                count by (namespace, env, environment, team, service, scope) (ha_look_interval_seconds{exported_service=""})
                > 1
              )
              unless on (namespace, env, environment, team, service, scope)
                max_over_time(ha_open_outage_seconds{service="redis",exported_service=""}[65m])
            )
          )

      # The end of the last outage, if that was within the objective. The rule waits until all exporters were scraped.
      - record: redis:acceptable_outage_end_timestamp_seconds
        expr: >-
          (
            max by (namespace, env, environment, team, service, scope) (
              redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s])
            )
            < time() - 90
          )
          and (
            (redis:outage_limit_seconds and present_over_time(redis:outage_limit_seconds[89s]))
            <= max by (namespace, env, environment, team, service, scope) (
              ha_rto_objective_seconds{service="redis",exported_service=""}
            )
          )

      # The last outage, unless it has proved to be within the objective. The exporter that proved this may restart or be
      # removed, and the remaining one may have been cut off from the service for longer.
      - record: redis:reportable_outage_seconds
        expr: >-
          redis:last_outage_low_seconds and present_over_time(redis:last_outage_low_seconds[89s])
          unless (
            max by (namespace, env, environment, team, service, scope) (
              redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s])
            )
            < max_over_time(redis:acceptable_outage_end_timestamp_seconds[65m]) + 5
          )

      # When an outage ended that was too long, once all exporters were scraped. A later, shorter outage replaces it in the
      # exporters' series.
      - record: redis:missed_outage_end_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            redis:end_timestamp_seconds and present_over_time(redis:end_timestamp_seconds[89s])
          )
          and (
            max by (namespace, env, environment, team, service, scope) (
              ha_rto_objective_seconds{service="redis",exported_service=""}
            )
            < (redis:reportable_outage_seconds and present_over_time(redis:reportable_outage_seconds[89s]))
            < redis:reportable_outage_seconds offset 90s
          )

      # Thresholds: redis:event_window_seconds = 3600.
      - alert: RedisRtoMissed
        expr: >-
          (
            (
              (
                min by (namespace, env, environment, team, service, scope) (
                  redis:witnessed_outage_seconds and present_over_time(redis:witnessed_outage_seconds[89s])
                )
                > max by (namespace, env, environment, team, service, scope) (
                  ha_rto_objective_seconds{service="redis",exported_service=""}
                )
              )
              or (
                (redis:reportable_outage_seconds and present_over_time(redis:reportable_outage_seconds[89s]))
                > max by (namespace, env, environment, team, service, scope) (
                  ha_rto_objective_seconds{service="redis",exported_service=""}
                )
              )
              or (
                max_over_time(redis:reportable_outage_seconds[1h])
                and time() - max_over_time(redis:missed_outage_end_timestamp_seconds[1h]) < 3600
              )
            )
            unless on (namespace, env, environment, team, scope)
              label_join(last_over_time(redis_sentinel_has_rto[65m]) == 0, "scope", "", "master_name")
          )
          * on (namespace, env, environment, team, scope) group_left (failed_machine)
            topk by (namespace, env, environment, team, scope) (
              1,
              (redis:failed_machine:redis_failover and present_over_time(redis:failed_machine:redis_failover[89s]))
              or on (namespace, env, environment, team, scope) group by (namespace, env, environment, team, scope) (
                ha_rto_objective_seconds{service="redis",exported_service=""}
                or max_over_time(redis:last_outage_low_seconds[1h])
              )
            )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: no writable master for at least {{ $value | humanizeDuration }}, longer than the objective{{
            range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective. If it is ongoing,
            follow RedisNoMaster. This alert is for reporting.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisRtoMissed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The counters of an exporter that has just started began at 0, so their first sample is new, too. Thresholds:
      # redis:counter_window_seconds = 300.
      - alert: RedisFailoverAborted
        expr: >-
          max by (namespace, env, environment, team, master_name, kind) (
            increase(redis_sentinel_incidents_total{kind=~"failover_.+"}[5m]) > 0
            or (
              redis_sentinel_incidents_total{kind=~"failover_.+"} > 0
              and on (namespace, env, environment, team, job, instance) (
                sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds < 300
              )
            )
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: the Sentinels aborted a failover{{ if eq $labels.kind "failover_not_elected" }}
            because they elected no leader{{ end }}{{ if eq $labels.kind "failover_no_good_replica" }} because no replica was
            eligible{{ end }}{{ if eq $labels.kind "failover_replica_timeout" }} because the promotion timed out{{ end }}{{
            range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            They began a failover and could not finish it: there were too few votes, no replica was eligible, or the replica
            did not become a master in time. They try again after twice the failover-timeout.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisFailoverAborted.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: redis-sentinel-tickets
    interval: 30s
    rules:
      - record: redis:missing_sentinels:fresh
        expr: >-
          (
            max by (namespace, env, environment, team, master_name) (redis_sentinel_expected_sentinels)
            or max by (namespace, env, environment, team, master_name) (redis_sentinel_known_sentinels)
          )
          - max by (namespace, env, environment, team, master_name) (
            redis_sentinel_reachable_sentinels and present_over_time(redis_sentinel_reachable_sentinels[89s])
          )

      # Whether the Sentinels could fail over. The exporter that reaches more Sentinels takes precedence.
      - alert: RedisSentinelMissing
        expr: >-
          (
            (
              (redis:missing_sentinels:fresh and present_over_time(redis:missing_sentinels:fresh[89s])) > 0
              unless (
                (
                  max by (namespace, env, environment, team, master_name) (
                    redis_sentinel_failover_possible and present_over_time(redis_sentinel_failover_possible[89s])
                  ) == 0
                )
                unless (redis:alone and present_over_time(redis:alone[89s]))
              )
            )
            * on (namespace, env, environment, team, master_name) group_left (failed_machine)
              topk by (namespace, env, environment, team, master_name) (
                1,
                (
                  redis:failed_machine:redis_failover_not_possible
                  and present_over_time(redis:failed_machine:redis_failover_not_possible[89s])
                )
                or on (namespace, env, environment, team, master_name)
                  group by (namespace, env, environment, team, master_name) (
                    redis:missing_sentinels:fresh and present_over_time(redis:missing_sentinels:fresh[89s])
                  )
              )
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"SiteLost|RedisBehindLink",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisSentinelMissing",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: {{ $value }} {{ if eq $value 1.0 }}Sentinel is{{ else }}Sentinels are{{ end }}
            missing{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            The others can still fail over, but perhaps not if one more is lost. Check whether the Sentinel is down, cut off,
            or no longer monitors this master{{ range printf "group by (cause, who, is)
            (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisSentinelMissing',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})" $labels.master_name $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with .Labels.who }}{{ . }}: {{
            end }}{{ .Labels.is }}{{ end }}.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisSentinelMissing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Replicas that respond and are connected to their master. The number is unknown if only Sentinels are polled
      # (redis_nodes: false), or if no node responds.
      - record: redis:missing_replicas
        expr: >-
          (
            max by (namespace, env, environment, team, master_name) (redis_sentinel_expected_replicas)
            or max by (namespace, env, environment, team, master_name) (redis_sentinel_known_replicas)
          )
          - (
            count by (namespace, env, environment, team, master_name) (
              max by (namespace, env, environment, team, master_name, node) (
                redis_sentinel_replication_link_up and present_over_time(redis_sentinel_replication_link_up[89s])
              ) == 1
            )
            or (
              0 * max by (namespace, env, environment, team, master_name) (redis_sentinel_known_replicas)
              and on (namespace, env, environment, team, master_name) redis_sentinel_node_up == 1
            )
          )

      # A replica that responds but does not follow counts even if enough others do. Whether the Sentinels could fail over.
      # The exporter that reaches more Sentinels takes precedence.
      - alert: RedisReplicaMissing
        expr: >-
          (
            (
              (
                (redis:missing_replicas and present_over_time(redis:missing_replicas[89s])) > 0
                or count by (namespace, env, environment, team, master_name) (
                  max by (namespace, env, environment, team, master_name, node) (
                    redis_sentinel_replication_link_up and present_over_time(redis_sentinel_replication_link_up[89s])
                  ) == 0
                )
              )
              and (
                max by (namespace, env, environment, team, master_name) (
                  label_join(
                    max by (namespace, env, environment, team, service, scope) (
                      ha_service_up{service="redis",exported_service=""} and present_over_time(ha_service_up[89s])
                    ),
                    "master_name", "", "scope"
                  )
                ) == 1
              )
              unless (
                max by (namespace, env, environment, team, master_name) (
                  redis_sentinel_failover_possible and present_over_time(redis_sentinel_failover_possible[89s])
                ) == 0
              )
            )
            * on (namespace, env, environment, team, master_name) group_left (failed_machine)
              topk by (namespace, env, environment, team, master_name) (
                1,
                (
                  redis:failed_machine:redis_failover_not_possible
                  and present_over_time(redis:failed_machine:redis_failover_not_possible[89s])
                )
                or on (namespace, env, environment, team, master_name)
                  group by (namespace, env, environment, team, master_name) (
                    redis:missing_replicas and present_over_time(redis:missing_replicas[89s])
                  )
              )
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"SiteLost|RedisBehindLink",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisReplicaMissing",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: {{ $value }} {{ if eq $value 1.0 }}replica is{{ else }}replicas are{{ end }} missing{{
            with printf "group by (cause, who, is)
            (ha_cause_info{service='redis',scope=%q,cause=~'no_replica_left',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            Fewer replicas than expected respond and are connected to the master{{ range printf "group by (cause, who, is)
            (ha_cause_info{service='redis',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who"
            }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}. Find out which one is missing, and whether
            it is down, is loading its data, or cannot replicate.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisReplicaMissing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisReplicationLag
        expr: >-
          max by (namespace, env, environment, team, master_name, node) (
            redis_sentinel_condition{condition="RedisReplicationLag"} and present_over_time(redis_sentinel_condition[89s])
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: {{ $value | humanize1024 }}B behind its master{{ range printf
            "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            This is more than the objective allows, and has lasted for more than a minute. Reads from this replica are
            outdated, and if it were promoted now, that much would be lost. Check whether the link or the node is too slow.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisReplicationLag.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisReloadFailed
        expr: >-
          max by (namespace, env, environment, team, job, instance) (sentinel_exporter_config_last_reload_successful) == 0
          and on (namespace, env, environment, team, job, instance) (
            redis_sentinel_answering_sentinels or redis_sentinel_replication_lag_objective_bytes
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter rejected its new configuration"
          description: The exporter keeps running with the old configuration. Its log names file, line and key.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisReloadFailed.md{{ end }}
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
          and on (namespace, env, environment, team, job, instance) (
            redis_sentinel_answering_sentinels or redis_sentinel_replication_lag_objective_bytes
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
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
          and on (namespace, env, environment, team, job, instance) (
            redis_sentinel_answering_sentinels or redis_sentinel_replication_lag_objective_bytes
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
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

  - name: redis-sentinel-slow
    interval: 1m
    rules:
      # When an exporter last reported that the service would survive the loss of this part, machine or site. Each active
      # server has its own history, because a weakness that only moves with the active role is not new. Thresholds:
      # redis:freshness_seconds = 90.
      - record: redis:survivable_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope, by, gone, holder) (
            (timestamp(ha_without{service="redis",after=~"works|takes_over",exported_service=""}) > time() - 90)
            * on (namespace, env, environment, team, job, instance, service, scope) group_left (holder)
              topk by (namespace, env, environment, team, job, instance, service, scope) (
                1,
                ha_active{service="redis",exported_service=""} == 1
                or on (namespace, env, environment, team, job, instance, service, scope)
                  group by (namespace, env, environment, team, job, instance, service, scope) (
                    ha_without{service="redis",exported_service=""}
                  )
              )
          )
          or last_over_time(redis:survivable_timestamp_seconds[5m])

      # A successor with a breaking difference is never intended, so it counts however long it has been so. Thresholds:
      # redis:freshness_seconds = 90, redis:weakened_window_seconds = 86400.
      - record: redis:new_weakness:fresh
        expr: >-
          group by (namespace, env, environment, team, service, scope, by, gone) (
            (
              (ha_without{service="redis",after=~"by_hand|down",exported_service=""} and present_over_time(ha_without[89s]))
              * on (namespace, env, environment, team, job, instance, service, scope) group_left (holder)
                topk by (namespace, env, environment, team, job, instance, service, scope) (
                  1,
                  ha_active{service="redis",exported_service=""} == 1
                  or on (namespace, env, environment, team, job, instance, service, scope)
                    group by (namespace, env, environment, team, job, instance, service, scope) (
                      ha_without{service="redis",exported_service=""}
                    )
                )
            )
            and on (namespace, env, environment, team, service, scope, by, gone, holder) (
              (redis:survivable_timestamp_seconds and present_over_time(redis:survivable_timestamp_seconds[89s]))
              < time() - 90
              > time() - 86400
            )
          )
          or (
            group by (namespace, env, environment, team, service, scope, by, gone) (
              ha_without{service="redis",by="part",after=~"by_hand|down",exported_service=""}
              and present_over_time(ha_without[89s])
            )
            and on (namespace, env, environment, team, service, scope)
              ha_difference_info{service="redis",effect="breaking",exported_service=""}
            and on (namespace, env, environment, team, service, scope, gone)
              label_replace(ha_active{service="redis",exported_service=""} == 1, "gone", "$1", "holder", "(.+)")
            unless on (namespace, env, environment, team, service, scope, by, gone) (
              (redis:survivable_timestamp_seconds and present_over_time(redis:survivable_timestamp_seconds[89s]))
              >= time() - 90
            )
          )

      # Most causes have an alert of their own, which inhibits this one.
      - alert: RedisWeakened
        expr: >-
          (
            (
              count by (namespace, env, environment, team, service, scope) (redis:new_weakness:fresh)
              and (
                max by (namespace, env, environment, team, service, scope) (
                  ha_service_up{service="redis",exported_service=""} and present_over_time(ha_service_up[89s])
                ) == 1
              )
            )
            * on (namespace, env, environment, team, scope) group_left (failed_machine)
              topk by (namespace, env, environment, team, scope) (
                1,
                redis:failed_machine:redis_failover_not_possible
                or on (namespace, env, environment, team, scope)
                  group by (namespace, env, environment, team, scope) (redis:new_weakness:fresh)
              )
          )
          unless on (namespace, env, environment, team, scope) (
            label_join(
              ALERTS{alertname=~"Redis(FailoverNotPossible|SentinelMissing|ReplicaMissing)|SiteLost|RedisBehindLink",alertstate="firing"},
              "scope", "", "master_name"
            )
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="RedisWeakened",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
        annotations:
          summary: >-
            {{ $labels.scope }}: would no longer survive the loss of{{ range $i, $one := printf
            "redis:new_weakness:fresh{scope=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.scope $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "gone" }}{{ if lt $i 3 }}{{ if $i }} or{{ else
            }}{{ end }} {{ $one.Labels.gone }}{{ else if eq $i 3 }} or others{{ end }}{{ end }}{{ range printf "group by
            (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            The service is up. But if one of these parts failed now, it would be down or need a manual failover. That is new,
            or a successor differs from the active server. The status page shows the reason.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisWeakened.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Thresholds: redis:failover_steps_seconds = 2.
      - alert: RedisDownAfterTooLong
        expr: >-
          max by (namespace, env, environment, team, master_name) (redis_sentinel_view_down_after_seconds)
          > (
            max by (namespace, env, environment, team, master_name) (
              label_replace(
                max by (namespace, env, environment, team, service, scope) (
                  ha_rto_objective_seconds{service="redis",exported_service=""}
                ),
                "master_name", "$1", "scope", "(.+)"
              )
            ) - 2
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: Sentinel waits {{ $value | humanizeDuration }} before it declares a master down{{
            range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            A failover takes a second or two longer than down-after-milliseconds, so the recovery time objective cannot be
            met. Lower the value on every Sentinel, or raise objectives.rto (SENTINEL_OBJECTIVES_RTO).
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisDownAfterTooLong.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisBacklogTooSmall
        expr: >-
          min by (namespace, env, environment, team, master_name) (
            redis_sentinel_condition{condition="RedisBacklogTooSmall"}
          ) >= 0
        for: 15m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: a replica can be disconnected for only {{ $value | humanizeDuration }}{{ range printf
            "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            At the current write rate, the master's backlog covers less time than the objective requires. A replica that is
            disconnected for longer needs a full resynchronisation, which puts load on the master{{ range printf "group by
            (cause, who, is) (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisBacklogTooSmall',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})" $labels.master_name $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with .Labels.who }}{{ . }}: {{
            end }}{{ .Labels.is }}{{ end }}.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisBacklogTooSmall.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisGhostSentinel
        expr: >-
          max by (namespace, env, environment, team, master_name) (redis_sentinel_condition{condition="RedisGhostSentinel"})
          * on (namespace, env, environment, team, master_name) group_left (failed_machine)
            topk by (namespace, env, environment, team, master_name) (
              1,
              redis:failed_machine:redis_failover_not_possible
              or on (namespace, env, environment, team, master_name)
                group by (namespace, env, environment, team, master_name) (
                  redis_sentinel_condition{condition="RedisGhostSentinel"}
                )
            )
        for: 10m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: {{ $value }} {{ if eq $value 1.0 }}Sentinel is{{ else }}Sentinels are{{ end }}
            unreachable, but still listed{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            All expected Sentinels respond, but they still list others. Sentinels never forget each other, and each one
            counts towards the majority that a failover needs.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisGhostSentinel.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisReplicaListWrong
        expr: >-
          max by (namespace, env, environment, team, master_name, kind) (
            redis_sentinel_condition{condition="RedisReplicaListWrong"}
          )
          * on (namespace, env, environment, team, master_name) group_left (failed_machine)
            topk by (namespace, env, environment, team, master_name) (
              1,
              redis:failed_machine:redis_failover_not_possible
              or on (namespace, env, environment, team, master_name)
                group by (namespace, env, environment, team, master_name) (
                  redis_sentinel_condition{condition="RedisReplicaListWrong"}
                )
            )
        for: 10m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: {{ $value }} {{ $labels.kind }} {{ if eq $value 1.0 }}replica{{ else }}replicas{{ end
            }}{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            ghost: the Sentinels list this replica, but cannot reach it. Whatever Redis gets its address next is made a
            replica and loses its data. unknown: this replica follows the master, but no Sentinel lists it. A failover
            neither promotes nor reconfigures it, unless it is unlisted because of replica-announced no{{ range printf "group
            by (cause, who, is) (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisReplicaListWrong',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} or
            ha_cause_info{service='redis',scope=%q,cause=~'foreign|listed_twice',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team $labels.master_name
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with
            .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisReplicaListWrong.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisConfigMismatch
        expr: >-
          max by (namespace, env, environment, team, master_name, key) (
            redis_sentinel_condition{condition="RedisConfigMismatch"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: the Sentinels have different values for {{ $labels.key }}{{ range printf "group by
            (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            SENTINEL SET changes only one Sentinel. In a failover, the settings of the Sentinel that leads it apply. If the
            key is epoch, one Sentinel has missed the last failover. If it is deployment, some configured Sentinels know
            nothing of the others: they started apart, or belong to another deployment.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisConfigMismatch.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisEventsUnheard
        expr: >-
          min by (namespace, env, environment, team, deployment, sentinel) (
            redis_sentinel_condition{condition="RedisEventsUnheard"}
          ) >= 0
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.sentinel }}: no events received from this Sentinel{{ with $labels.deployment }} (deployment {{ . }}){{
            end }}
          description: >-
            It responds to queries, but the exporter may not subscribe, or its events do not arrive. Without the events of
            any Sentinel, failovers are timed by polling alone, and a SENTINEL FAILOVER may be reported as a failure.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisEventsUnheard.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisRdbFailing
        expr: >-
          (
            min by (namespace, env, environment, team, master_name, node) (
              redis_sentinel_condition{condition="RedisRdbFailing"}
            ) >= 0
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisRdbFailing",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: cannot save its snapshot{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            The last RDB save or AOF rewrite failed. The node's log says whether space, permissions or memory were lacking.
            With stop-writes-on-bgsave-error the master will refuse writes, and full copies for replicas may fail as well{{
            range printf "group by (cause, who, is)
            (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisRdbFailing',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} or
            ha_cause_info{service='redis',scope=%q,cause=~'rdb',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team $labels.master_name
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with
            .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisRdbFailing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisMemoryNearLimit
        expr: >-
          max by (namespace, env, environment, team, master_name, node) (
            redis_sentinel_condition{condition="RedisMemoryNearLimit"}
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisMemoryNearLimit",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}/{{ $labels.node }}: uses {{ $value | humanizePercentage }} of its memory limit{{ range
            printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            At the limit, maxmemory-policy decides: keys are evicted, or writes are refused (noeviction, OOM). Find out what
            has grown, or raise maxmemory while the host has memory left{{ range printf "group by (cause, who, is)
            (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisMemoryNearLimit',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} or
            ha_cause_info{service='redis',scope=%q,cause=~'memory',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team $labels.master_name
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with
            .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisMemoryNearLimit.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: RedisClientsNearLimit
        expr: >-
          max by (namespace, env, environment, team, master_name, node, deployment, sentinel) (
            redis_sentinel_condition{condition="RedisClientsNearLimit"}
          )
          unless on (namespace, env, environment, team, master_name) (
            ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown|SplitBrain)",alertstate="firing"}
            unless on (namespace, env, environment, team, master_name)
              ALERTS{alertname="RedisClientsNearLimit",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ if $labels.sentinel }}Sentinel {{ $labels.sentinel }}{{ else }}{{ $labels.master_name }}/{{ $labels.node }}{{
            end }}: {{ $value | humanizePercentage }} of the allowed clients are connected{{ with $labels.deployment }}
            (deployment {{ . }}){{ end }}{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            At maxclients, new connections are refused, including those of health checks and of this exporter{{ range printf
            "group by (cause, who, is)
            (ha_cause_level_info{service='redis',scope=%q,cause_alert='RedisClientsNearLimit',who!~'|site
            .+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''} or
            ha_cause_info{service='redis',scope=%q,cause=~'no_room',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team $labels.master_name
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" }}; {{ with
            .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisClientsNearLimit.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # One of several exporters is down. If all are, RedisNoExporter fires instead. In another job, an exporter is
      # recognised by its series of the last day.
      - alert: RedisExporterDown
        expr: >-
          (
            (
              max by (namespace, env, environment, team, job, instance) (up{job="redis-sentinel"}) == 0
              and on (namespace, env, environment, team, job) up{job="redis-sentinel"} == 1
            )
            or (
              (
                max by (namespace, env, environment, team, job, instance) (
                  up
                  and on (namespace, env, environment, team, job, instance) (
                    last_over_time(redis_sentinel_answering_sentinels[1d])
                    or last_over_time(redis_sentinel_replication_lag_objective_bytes[1d])
                  )
                ) == 0
              )
              and on (namespace, env, environment, team) (
                redis_sentinel_answering_sentinels or redis_sentinel_replication_lag_objective_bytes
              )
            )
          )
          unless redis:exporters_out_of_reach
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter does not respond"
          description: >-
            Another exporter still monitors the service, but only from its own site. The view of clients on this exporter's
            site is missing, and so is the state of the link from there.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisExporterDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An alert that begins to wait again and again may never fire, so it does not count.
      - record: redis:active_alerts
        expr: >-
          group by (namespace, env, environment, team, scope, cause_alert, alertstate, severity) (
            label_join(
              label_replace(
                (
                  ALERTS{component="redis",alertname!="RedisNeedsAttention"}
                  unless ignoring (alertstate) (
                    changes(ALERTS_FOR_STATE{component="redis",alertname!="RedisNeedsAttention"}[8m]) > 0
                  )
                )
                or ALERTS{component="redis",alertname!="RedisNeedsAttention",alertstate="firing"},
                "scope", "$1", "master_name", "(.+)"
              ),
              "cause_alert", "", "alertname"
            )
          )

      # When the fault began, also if its alert is held back.
      - record: redis:cause_since_timestamp_seconds
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * group by (namespace, env, environment, team, scope, cause_alert) (
                    ha_cause_level_info{service=~"redis|redis_rw",cause_level!="note",exported_service=""}
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(redis:cause_since_timestamp_seconds[2m])
            ) >= 1e9
          )

      # A service that alternates between faults always has one, but each ends before its own alert fires. Any other fault
      # counts if neither its own alert is on its way, nor another one of its service fires. An outage within its objective
      # is no fault yet, nor is a blind exporter beside one that sees the service. A fault that began together with a page on
      # a whole site or exporter belongs to that page.
      - alert: RedisNeedsAttention
        expr: >-
          label_replace(
            (
              (
                group by (namespace, env, environment, team, scope) (
                  ha_cause_level_info{cause_alert="RedisNeedsAttention",exported_service=""}
                  and present_over_time(ha_cause_level_info[89s])
                )
                or (
                  group by (namespace, env, environment, team, scope) (
                    last_over_time(
                      ha_cause_level_info{service=~"redis|redis_rw",cause_level!="note",exported_service=""}[8m]
                    )
                    unless on (namespace, env, environment, team, scope, cause_alert) (
                      (
                        ha_cause_level_info{service=~"redis|redis_rw",cause_level!="note",exported_service=""}
                        and present_over_time(ha_cause_level_info[89s])
                      )
                      or label_join(
                        label_replace(
                          ALERTS{component="redis",alertstate="firing",alertname!="RedisNeedsAttention"},
                          "scope", "$1", "master_name", "(.+)"
                        ),
                        "cause_alert", "", "alertname"
                      )
                    )
                  )
                  and on (namespace, env, environment, team, scope) (
                    ha_cause_level_info{service=~"redis|redis_rw",cause_level!="note",exported_service=""}
                    and present_over_time(ha_cause_level_info[89s])
                    unless on (namespace, env, environment, team, scope, cause_alert) label_join(
                      label_replace(
                        ALERTS{component="redis",alertstate="firing",alertname!="RedisNeedsAttention"},
                        "scope", "$1", "master_name", "(.+)"
                      ),
                      "cause_alert", "", "alertname"
                    )
                  )
                  unless on (namespace, env, environment, team, scope) label_replace(
                    ALERTS{component="redis",alertstate="firing",severity="critical"},
                    "scope", "$1", "master_name", "(.+)"
                  )
                )
              )
              unless on (namespace, env, environment, team, scope) (
                label_replace(
                  ALERTS{component="redis",alertstate="firing",alertname=~"RedisWeakened|RedisReplicaMissing|RedisFailoverNotPossible"},
                  "scope", "$1", "master_name", "(.+)"
                )
                unless on (namespace, env, environment, team, scope) (
                  ALERTS{alertname="RedisNeedsAttention",alertstate="firing"}
                  or
                    ha_cause_level_info{cause_alert="RedisNeedsAttention",cause=~"some_.+|writable_replica|certificate_expired|undeclared_loss|flushed|acceptance_ahead",exported_service=""}
                )
              )
            )
            or (
              group by (namespace, env, environment, team, scope) (
                ha_cause_level_info{service=~"redis|redis_rw",cause_level!="note",cause_alert!~"RedisNeedsAttention",exported_service=""}
                and present_over_time(ha_cause_level_info[89s])
                unless ha_cause_level_info{cause_alert="RedisNoSentinelAnswers",exported_service=""}
                unless on (namespace, env, environment, team, cause_alert) redis:active_alerts{scope=""}
                unless on (namespace, env, environment, team, scope, cause_alert) (
                  redis:active_alerts
                  or (
                    abs(
                      redis:cause_since_timestamp_seconds
                      - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                        (
                          min_over_time(ALERTS_FOR_STATE{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown"}[30m])
                          and ignoring (alertstate)
                            ALERTS{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown",alertstate="firing"}
                        )
                        or (
                          min_over_time(ALERTS_FOR_STATE{component="redis",severity="critical",master_name=""}[30m])
                          and ignoring (alertstate)
                            ALERTS{component="redis",severity="critical",master_name="",alertstate="firing"}
                        )
                      )
                    ) < 240
                  )
                  or (
                    ha_cause_level_info{service=~"redis|redis_rw",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                    and on (namespace, env, environment, team, scope) (
                      ha_service_up{service=~"redis|redis_rw",exported_service=""}
                      unless on (namespace, env, environment, team, job, instance, scope)
                        ha_cause_level_info{service=~"redis|redis_rw",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team, scope) (
                (
                  ha_open_outage_seconds{service=~"redis|redis_rw",exported_service=""}
                  < ha_rto_objective_seconds{exported_service=""}
                )
                or (
                  redis:active_alerts{alertstate="firing",severity!="info",cause_alert!~".+(Failover|FailoverAborted|FailoverUnexpected|RtoMissed|SplitBrainOver|LeaderCrashing|NodeRestarting)"}
                  unless on (namespace, env, environment, team, scope) label_replace(
                    ALERTS{alertname="RedisNeedsAttention",alertstate="firing"},
                    "scope", "$1", "master_name", "(.+)"
                  )
                )
              )
            ),
            "master_name", "$1", "scope", "(.+)"
          )
        for: 10m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: needs attention{{ with printf "group by (cause, who, is)
            (last_over_time(ha_cause_level_info{service=~'redis|redis_rw',cause_level!='note',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}[8m]))"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.scope $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }} (deployment
            {{ .Labels.deployment }}){{ end }}
          description: >-
            A fault that no other alert reports persists, or several faults alternate. The status page lists them, and says
            what to do.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/RedisNeedsAttention.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview?var-scope={{ $labels.scope }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The remaining time is that at the last handshake, so a connection that outlives a renewal raises no alert.
      # Thresholds: redis:certificate_warning_seconds = 1209600, redis:certificate_warning_ratio = 0.16.
      - alert: ServerCertificateExpiring
        expr: >-
          min by (namespace, env, environment, team, tls_server) (
            sentinel_exporter_certificate_remaining_seconds < 1209600
            and sentinel_exporter_certificate_remaining_seconds < sentinel_exporter_certificate_validity_seconds * 0.16
            and on (namespace, env, environment, team, job, instance) (
              redis_sentinel_answering_sentinels or redis_sentinel_replication_lag_objective_bytes
            )
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: redis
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
            ha_look_interval_seconds{exported_service=~"redis|redis_rw"}
            or ha_look_interval_seconds{service=~"redis|redis_rw",exported_scope!="",exported_service=""}
            or redis_sentinel_node_up{exported_master_name!=""}
            or redis_sentinel_node_up{exported_node!=""}
            or redis_sentinel_answering_sentinels{exported_deployment!=""}
            or redis_sentinel_sentinel_up{exported_sentinel!=""}
            or redis_sentinel_condition{exported_condition!=""}
            or redis_sentinel_condition{exported_key!=""}
            or redis_sentinel_incidents_total{exported_kind!=""}
            or redis_sentinel_failover_blocked{exported_reason!=""}
            or redis_sentinel_node_errors_total{exported_error!=""}
            or redis_sentinel_node_site_info{exported_target_site!=""}
            or ha_failed_machine_info{exported_failed_machine!="",exported_service=""}
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: redis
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

      # Which process each exporter finds at each address.
      - record: redis:node_run_ids
        expr: >-
          group by (namespace, env, environment, team, master_name, node, run_id, job, instance) (
            (redis_sentinel_node_info{exported_node=""} and present_over_time(redis_sentinel_node_info[89s]))
            * on (namespace, env, environment, team, job, instance, node) group_left (master_name)
              topk by (namespace, env, environment, team, job, instance, node) (
                1,
                redis_sentinel_node_up{exported_node=""} == 1
              )
          )

      # The exporters know no node in common, or find different servers at the same address. During a network partition they
      # reach different nodes, but still know the same addresses. A dead server or Sentinel counts if it is on its exporter's
      # own machine, and a dead server also if the alert already fires.
      - alert: ServiceNameConflict
        expr: >-
          (
            max by (namespace, env, environment, team, master_name) (
              label_replace(
                count by (namespace, env, environment, team, scope) (
                  group without (holder) (ha_active{service="redis",exported_service=""})
                )
                > max by (namespace, env, environment, team, scope) (
                  count by (namespace, env, environment, team, scope, holder) (
                    group without () (ha_active{service="redis",exported_service=""})
                  )
                ),
                "master_name", "$1", "scope", "(.+)"
              )
            )
            unless on (namespace, env, environment, team, master_name) (
              count by (namespace, env, environment, team, master_name, run_id) (redis:node_run_ids) > 1
            )
          )
          or (
            max by (namespace, env, environment, team, master_name) (
              count by (namespace, env, environment, team, master_name, node) (
                group by (namespace, env, environment, team, master_name, node, run_id) (redis:node_run_ids)
              )
            ) > 1
          )
          or group by (namespace, env, environment, team, master_name) (
            label_join(
              (
                (
                  ha_look_interval_seconds{service="redis",exported_service=""}
                  unless ha_service_up{service="redis",exported_service=""} == 1
                  and on (namespace, env, environment, team, job, instance, scope) label_join(
                    redis_sentinel_deployment_info
                    and on (namespace, env, environment, team, job, instance, deployment)
                      label_join(sentinel_exporter_local_servers_up == 0, "deployment", "", "scope"),
                    "scope", "", "master_name"
                  )
                )
                or (
                  ha_service_up{service="redis",exported_service=""} == 0
                  and on (namespace, env, environment, team, scope)
                    label_join(ALERTS{alertname="ServiceNameConflict",alertstate="firing"}, "scope", "", "master_name")
                )
              )
              and on (namespace, env, environment, team, scope) ha_service_up{service="redis",exported_service=""} == 1,
              "master_name", "", "scope"
            )
          )
          or group by (namespace, env, environment, team, master_name) (
            label_join(
              redis_sentinel_answering_sentinels == 0
              and on (namespace, env, environment, team, job, instance, deployment)
                label_join(sentinel_exporter_local_servers_up == 0, "deployment", "", "scope")
              and on (namespace, env, environment, team, deployment) redis_sentinel_answering_sentinels > 0,
              "master_name", "", "deployment"
            )
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: redis
          site: all
        annotations:
          summary: >-
            {{ $labels.master_name }}: exporters use this name for different servers{{ range printf "group by (deployment)
            (redis_sentinel_deployment_info{master_name=%q,deployment!=%q,namespace=%q,env=%q,environment=%q,team=%q})"
            $labels.master_name $labels.master_name $labels.namespace $labels.env $labels.environment $labels.team | query }}
            (deployment {{ .Labels.deployment }}){{ end }}
          description: >-
            The rules treat exporters with the same name as observers of one service, so a healthy service hides an outage of
            the other one. Give the targets different values of a kept label, such as `env`, or give the services different
            names.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/ServiceNameConflict.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServiceNameConflict.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview?var-scope={{ $labels.master_name }}{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  # These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
  # corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.
  - name: redis-sentinel-renamed-labels
    interval: 5s
    rules:
      - record: ha_active
        expr: >-
          max without (exported_service) (
            label_join(
              ha_active{exported_service=~"redis|redis_rw"} and present_over_time(ha_active{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_info{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_cause_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_level_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_level_info{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_cause_level_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_downtime_ratio
        expr: >-
          max without (exported_service) (
            label_join(
              ha_downtime_ratio{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_downtime_ratio{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_failed_machine_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_failed_machine_info{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_failed_machine_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_holder_info
        expr: >-
          max without (exported_service) (
            label_join(ha_holder_info{exported_service=~"redis|redis_rw"}, "service", "", "exported_service")
          )

      - record: ha_last_outage_end_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_outage_end_timestamp_seconds{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_last_outage_end_timestamp_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_look_interval_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_look_interval_seconds{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_look_interval_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_open_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_open_outage_seconds{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_open_outage_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_open_outage_start_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_open_outage_start_timestamp_seconds{exported_service=~"redis|redis_rw"},
              "service", "", "exported_service"
            )
          )

      - record: ha_rto_objective_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_rto_objective_seconds{exported_service=~"redis|redis_rw"}, "service", "", "exported_service")
          )

      - record: ha_service_up
        expr: >-
          max without (exported_service) (
            label_join(
              ha_service_up{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_service_up{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_since_last_failure_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_since_last_failure_seconds{exported_service=~"redis|redis_rw"}, "service", "", "exported_service")
          )

      - record: ha_split_brain
        expr: >-
          max without (exported_service) (
            label_join(
              ha_split_brain{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_split_brain{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_split_brain_seconds_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_split_brain_seconds_total{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_split_brain_seconds_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

  # These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
  # corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.
  - name: redis-sentinel-renamed-labels-normal
    interval: 15s
    rules:
      - record: ha_difference_info
        expr: >-
          max without (exported_service) (
            label_join(ha_difference_info{exported_service=~"redis|redis_rw"}, "service", "", "exported_service")
          )

      - record: ha_failovers_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_failovers_total{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_failovers_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_last_failover_info
        expr: >-
          max without (exported_service) (
            label_join(ha_last_failover_info{exported_service=~"redis|redis_rw"}, "service", "", "exported_service")
          )

      - record: ha_last_failover_lost_high_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_failover_lost_high_seconds{exported_service=~"redis|redis_rw"},
              "service", "", "exported_service"
            )
          )

      - record: ha_last_failover_lost_low_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_failover_lost_low_seconds{exported_service=~"redis|redis_rw"},
              "service", "", "exported_service"
            )
          )

      - record: ha_last_failover_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_failover_outage_seconds{exported_service=~"redis|redis_rw"},
              "service", "", "exported_service"
            )
          )

      - record: ha_last_failover_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_failover_timestamp_seconds{exported_service=~"redis|redis_rw"},
              "service", "", "exported_service"
            )
          )

      - record: ha_last_outage_high_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_outage_high_seconds{exported_service=~"redis|redis_rw"}, "service", "", "exported_service")
          )

      - record: ha_last_outage_low_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_outage_low_seconds{exported_service=~"redis|redis_rw"}, "service", "", "exported_service")
          )

      - record: ha_rpo_objective_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_rpo_objective_seconds{exported_service=~"redis|redis_rw"}, "service", "", "exported_service")
          )

      - record: ha_unavailable_seconds_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_unavailable_seconds_total{exported_service=~"redis|redis_rw"}
              and present_over_time(ha_unavailable_seconds_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_without
        expr: >-
          max without (exported_service) (
            label_join(
              ha_without{exported_service=~"redis|redis_rw"} and present_over_time(ha_without{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )
