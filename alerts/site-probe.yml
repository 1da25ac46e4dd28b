# Alerts on the sites behind one public name. Load this file only if you run site-probe-exporter: without it, SiteNoExporter
# fires. README.md explains the conventions, and runbooks/ALERT.md what to do.
#
# - `scope` of service "site" is a site, or "all" for all clients. `scope` of service "site_path" is a resolver.
# - Exporters overrule each other only about a check or resolver with the same `fingerprint` in site_target_info.
# - A check's own kept labels, such as `check_env` in site_target_info, override those of its exporter on its alerts.
# - The active site is the one to which most resolvers send clients.
# - No Redis holds back a page on a site, because each site may have one of its own, and no user needs that of the standby.
#
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
groups:
  - name: site-probe
    interval: 5s
    rules:
      # Whether each site serves its users. An exporter inside a site cannot see whether users reach it. It counts only while
      # no exporter outside has a result.
      - record: site:up:fresh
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

      # Where DNS names several sites at once, users are sent to each.
      - record: site:active:fresh
        expr: >-
          max by (namespace, env, environment, team, target_site) (
            label_join(
              (ha_active{service="site",scope="all",exported_service=""} and present_over_time(ha_active[89s])) == 1,
              "target_site", "", "holder"
            )
          )
          or (
            max by (namespace, env, environment, team, target_site) (site_info)
            and on (namespace, env, environment, team) (
              (site_dns_active{target_site="mixed"} and present_over_time(site_dns_active[89s])) == 1
              and on (namespace, env, environment, team, job, instance, resolver) site_resolver_info{role="clients"}
            )
            unless on (namespace, env, environment, team) ha_active{service="site",scope="all",exported_service=""} == 1
          )

      # Its last value separates a standby's outage from an earlier one, during which the site was active. An exporter inside
      # a site cannot see whether users reach it. It counts only while no exporter outside has a result.
      - record: site:up_timestamp_seconds
        expr: >-
          (
            (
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
            ) == 1
          )
          * time()

      # The site that was serving the users when it failed. It counts until it is up again, even after DNS has moved them,
      # and across a restart of Prometheus. If it is unknown which site was active, the first one in the configuration
      # counts. The value is the current time.
      - record: site:active_down:fresh
        expr: >-
          ((site:up:fresh and present_over_time(site:up:fresh[89s])) == 0) + time()
          and on (namespace, env, environment, team, target_site) (
            (site:active:fresh and present_over_time(site:active:fresh[89s]))
            or (
              last_over_time(site:active_down:fresh[3m])
              unless last_over_time(site:up_timestamp_seconds[3m]) > last_over_time(site:active_down:fresh[3m])
            )
            or (
              site_info{role="preferred"}
              unless on (namespace, env, environment, team) (site:active:fresh and present_over_time(site:active:fresh[89s]))
            )
            or label_join(ha_cause_level_info{cause_alert="SiteDown",exported_service=""}, "target_site", "", "scope")
          )

      # Sites whose application still responds: the public URL with any HTTP status, or another check that has passed since
      # the outage began. Thresholds: site:freshness_seconds = 90, site:outage_start_error_seconds = 15.
      - record: site:answering:fresh
        expr: >-
          group by (namespace, env, environment, team, target_site) (
            (site_http_status_code{check="public"} and time() - timestamp(site_http_status_code) < 90)
            or (
              site_check_last_success_timestamp_seconds
              > on (namespace, env, environment, team, job, instance, target_site) group_left ()
                max by (namespace, env, environment, team, job, instance, target_site) (
                  label_join(
                    ha_open_outage_start_timestamp_seconds{service="site",scope!="all",exported_service=""} + 15,
                    "target_site", "", "scope"
                  )
                )
            )
          )

      # It notifies no receiver, but holds back other alerts. Until the objective has passed, a failover may restore all
      # services of the lost site. It ends a minute after the objective. The shortest outage that an exporter reports. A
      # server that presents a bad certificate or any other error is not lost either. A refusal or a reset may come from a
      # router in front of the site, and the provider's URL from a CDN.
      - alert: SiteFailoverAwaited
        expr: >-
          (
            min by (namespace, env, environment, team, target_site) (
              label_join(
                ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                and present_over_time(ha_open_outage_seconds[89s]),
                "target_site", "", "scope"
              )
            )
            <= on (namespace, env, environment, team) group_left () (
              max by (namespace, env, environment, team) (ha_rto_objective_seconds{service="site",exported_service=""}) - 15
            )
          )
          and (site:active_down:fresh and present_over_time(site:active_down:fresh[89s]))
          unless (
            site:answering:fresh
            or group by (namespace, env, environment, team, target_site) (
              site_check_failure_info{check!="provider",reason!~"name_.*|connect_.*|unreachable|tls_timeout|no_answer|no_reply|reset|address_denied|proxy_failed|ours"}
              and present_over_time(site_check_failure_info[89s])
            )
          )
        keep_firing_for: 75s
        labels:
          severity: none
          priority: none
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: "{{ $labels.target_site }}: unreachable for {{ $value | humanizeDuration }}, a failover is expected"
          description: >-
            Nothing on this site responds. The alerts on the write port and on servers in an unknown state are held back,
            because the failover may still complete in time. SiteDown reports the loss.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteFailoverAwaited.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # It notifies no receiver, but other alerts depend on it. It fires once for the site, and once for each PostgreSQL
      # cluster and Redis master with a server there. SiteDown, SitesDown or SiteStandbyNotReady must be about to report the
      # site. After a takeover it stays lost while its former leader must stay stopped, whichever other parts have been
      # started. The shortest outage that an exporter reports. All sites are known to be down. A site whose state is unknown
      # may be serving the users. One that lacks a dependency may only await its promotion, which must not change the pages
      # on the lost site. SiteStandbyNotReady became pending in the last three minutes, and will report the fault. It does
      # not count if it keeps becoming pending anew, because it may then never fire. A server that presents a bad certificate
      # or any other error is not lost either. A refusal or a reset may come from a router in front of the site, and the
      # provider's URL from a CDN. If servers on the site respond to other exporters, only the site's entry point is down. If
      # this Prometheus has lost its own network, all other sites are lost to it. Anchors that have not responded for a day
      # prove nothing. The value is -1. Thresholds: site:other_prometheus_servers = 0.
      - alert: SiteLost
        expr: >-
          label_join(label_join(label_join(label_join(
            (
              group by (namespace, env, environment, team, target_site) (
                (site:up:fresh and present_over_time(site:up:fresh[89s])) or site_info
              )
              or group by (namespace, env, environment, team, target_site, pg_cluster) (postgres_ha_member_state)
              or group by (namespace, env, environment, team, target_site, master_name) (redis_sentinel_node_site_info)
            )
            * on (namespace, env, environment, team, target_site) group_left () (
              (
                min by (namespace, env, environment, team, target_site) (
                  label_join(
                    ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                    and present_over_time(ha_open_outage_seconds[89s]),
                    "target_site", "", "scope"
                  )
                )
                and on (namespace, env, environment, team, target_site) (
                  (site:active_down:fresh and present_over_time(site:active_down:fresh[89s]))
                  or (
                    (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
                    and on (namespace, env, environment, team) (
                      (
                        max by (namespace, env, environment, team) (site:up:fresh and present_over_time(site:up:fresh[89s]))
                        == 0
                      )
                      unless on (namespace, env, environment, team) (
                        (
                          site_info
                          unless on (namespace, env, environment, team, target_site) (
                            site:up:fresh and present_over_time(site:up:fresh[89s])
                          )
                        )
                        or ha_cause_info{cause="dependency_down",exported_service=""}
                      )
                    )
                  )
                  or ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"}
                  or (
                    ALERTS_FOR_STATE{alertname="SiteStandbyNotReady"} > time() - 180
                    unless changes(ALERTS_FOR_STATE{alertname="SiteStandbyNotReady"}[8m]) > 0
                  )
                )
                unless (
                  (
                    site:answering:fresh
                    or group by (namespace, env, environment, team, target_site) (
                      site_check_failure_info{check!="provider",reason!~"name_.*|connect_.*|unreachable|tls_timeout|no_answer|no_reply|reset|address_denied|proxy_failed|ours"}
                      and present_over_time(site_check_failure_info[89s])
                    )
                    or group by (namespace, env, environment, team, target_site) (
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
                    )
                  )
                  unless on (namespace, env, environment, team, target_site) (
                    label_join(ha_cause_info{cause="former_leader_site",exported_service=""}, "target_site", "", "who")
                    and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteLost"}
                  )
                )
              )
              or (
                (
                  group by (namespace, env, environment, team, target_site) (
                    label_join(ha_cause_info{cause="own_network_fails",exported_service=""}, "target_site", "", "scope")
                  ) - 2
                )
                unless site:up:fresh
                and on (namespace, env, environment, team) max_over_time(site_anchor_up[1d]) * 0 > 0
              )
            ), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"
          )
        keep_firing_for: 3m
        labels:
          severity: none
          priority: none
          component: site
          site: "{{ $labels.target_site }}"
          others: >-
            {{ if lt $value 0.0 }}unknown{{ else if printf "site:up:fresh{namespace=%q,env=%q,environment=%q,team=%q} == 1 or
            ha_cause_info{cause='dependency_down',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env $labels.environment
            $labels.team | query }}work{{ else }}fail{{ end }}
        annotations:
          summary: >-
            {{ $labels.target_site }}: {{ if lt $value 0.0 }}out of reach, because the exporter's own network is down{{ else
            }}nothing there has responded for {{ $value | humanizeDuration }}{{ end }}
          description: >-
            Neither the checks of the site nor its database servers get a response. The alerts on the consequences are held
            back. SiteDown, SitesDown or SiteStandbyNotReady reports the loss.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteLost.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When PostgreSQL failed, if this Prometheus has seen it up just before. After a power cut the exporters date old
      # outages anew, so that these seem to have begun together. The ranges are shorter than such a cut.
      - record: site:database_failed_timestamp_seconds
        expr: >-
          (
            max by (namespace, env, environment, team, service, scope) (
              time() - last_over_time(ha_open_outage_seconds{service=~"postgres|postgres_rw",exported_service=""}[3m])
            )
            and on (namespace, env, environment, team, service, scope) (
              max_over_time(ha_service_up{service=~"postgres|postgres_rw",exported_service=""}[5m]) == 1
            )
          )
          or (
            last_over_time(site:database_failed_timestamp_seconds[5m])
            and on (namespace, env, environment, team, service, scope)
              last_over_time(ha_open_outage_seconds{service=~"postgres|postgres_rw",exported_service=""}[3m])
          )

      # The site responds with errors, and PostgreSQL failed at the same time, as in a restart or an upgrade. The database
      # then has its own RTO to recover, but no more than the site's RTO. After that, this applies only while a page on the
      # database fires. The value is the time at which the site failed. The shortest outage that an exporter reports. When
      # PostgreSQL failed, while a page on it fires. Thresholds: site:database_margin_seconds = 30.
      - record: site:database_awaited
        expr: >-
          (
            time()
            - min by (namespace, env, environment, team, target_site) (
              label_join(
                ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                and present_over_time(ha_open_outage_seconds[89s]),
                "target_site", "", "scope"
              )
            )
          )
          and (site:answering:fresh and present_over_time(site:answering:fresh[89s]))
          and (
            abs(
              time()
              - min by (namespace, env, environment, team, target_site) (
                label_join(
                  ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                  and present_over_time(ha_open_outage_seconds[89s]),
                  "target_site", "", "scope"
                )
              )
              - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                (
                  (
                    time()
                    - (
                      last_over_time(ha_open_outage_seconds{service="postgres",exported_service=""}[150s])
                      < on (namespace, env, environment, team, scope) group_left () (
                        max by (namespace, env, environment, team, scope) (
                          ha_rto_objective_seconds{service="postgres",exported_service=""}
                        ) + 30
                      )
                    )
                  )
                  and on (namespace, env, environment, team) (
                    min by (namespace, env, environment, team) (
                      label_join(
                        ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                        and present_over_time(ha_open_outage_seconds[89s]),
                        "target_site", "", "scope"
                      )
                    )
                    <
                      max by (namespace, env, environment, team) (
                        ha_rto_objective_seconds{service="site",exported_service=""}
                      )
                  )
                )
                or (
                  site:database_failed_timestamp_seconds and present_over_time(site:database_failed_timestamp_seconds[89s])
                  and on (namespace, env, environment, team, scope)
                    ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)",alertstate="firing"}
                )
              )
            ) < 240
          )

      # How long each site has been down, once that exceeds `objectives.down`. A site that still responds gets 75 s more,
      # because its database may be failing over. Once SiteDown fires, `answers` keeps its value, so that a slow recovery
      # does not page again. The shortest outage that an exporter reports. A site that fails half of its requests is down and
      # up by chance. While it still serves some, and the share is proven, SiteRequestsFail reports it. The site's outage
      # began while this Prometheus could not see it. A host has just returned, and its servers are starting. An outage that
      # began while this Prometheus could not see it. The host has just returned, and its servers get 55 s to start.
      # Thresholds: site:unready_patience_seconds = 75, site:failure_ratio = 0.05, site:unseen_outage_seconds = 65.
      - record: site:overdue_seconds
        expr: >-
          min by (namespace, env, environment, team, target_site) (
            label_join(
              ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
              and present_over_time(ha_open_outage_seconds[89s]),
              "target_site", "", "scope"
            )
          )
          > on (namespace, env, environment, team, target_site) group_left (answers)
            topk by (namespace, env, environment, team, target_site) (
              1,
              0 * group by (namespace, env, environment, team, target_site, answers) (ALERTS{alertname="SiteDown"})
              or on (namespace, env, environment, team, target_site) (
                (
                  label_replace(
                    (
                      ((site:up:fresh and present_over_time(site:up:fresh[89s])) == 0)
                      + on (namespace, env, environment, team) group_left ()
                        max by (namespace, env, environment, team) (site_down_objective_seconds)
                    )
                    unless (site:answering:fresh and present_over_time(site:answering:fresh[89s])),
                    "answers", "no", "", ""
                  )
                  or on (namespace, env, environment, team, target_site) label_replace(
                    (
                      ((site:up:fresh and present_over_time(site:up:fresh[89s])) == 0)
                      + on (namespace, env, environment, team) group_left ()
                        max by (namespace, env, environment, team) (site_down_objective_seconds) + 75
                    )
                    and site:answering:fresh offset 75s
                    unless (
                      min by (namespace, env, environment, team, target_site) (site_failure_low_ratio) > 0.05
                      and on (namespace, env, environment, team, target_site) (
                        site_check_last_success_timestamp_seconds{check="public"}
                        > on (namespace, env, environment, team, job, instance) group_left ()
                          max by (namespace, env, environment, team, job, instance) (sentinel_exporter_time_seconds - 60)
                      )
                    ),
                    "answers", "yes", "", ""
                  )
                )
                unless on (namespace, env, environment, team, target_site) label_join(
                  min_over_time(ha_open_outage_seconds{service="site",exported_service=""}[90s]) > 65
                  unless ha_open_outage_seconds{exported_service=""} offset 55s > 65,
                  "target_site", "", "scope"
                )
              )
            )

      # No user is served. The alert ends once a site is up again. `answers` keeps its first value, because another value
      # would be another alert and another page. All sites are known to be down. A site whose state is unknown may be serving
      # the users. One that lacks a dependency may only await its promotion, which must not change the pages on the lost
      # site.
      - alert: SitesDown
        expr: >-
          (
            (
              group by (namespace, env, environment, team, answers) (ALERTS{alertname="SitesDown"})
              and on (namespace, env, environment, team) (
                max by (namespace, env, environment, team) (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
              )
            )
            or on (namespace, env, environment, team) (
              group by (namespace, env, environment, team, answers) (
                (site:overdue_seconds{answers="yes"} and present_over_time(site:overdue_seconds[89s]))
                or on (namespace, env, environment, team) (
                  site:overdue_seconds and present_over_time(site:overdue_seconds[89s])
                )
              )
              and on (namespace, env, environment, team) (
                max by (namespace, env, environment, team) (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
                unless on (namespace, env, environment, team) (
                  (
                    site_info
                    unless on (namespace, env, environment, team, target_site) (
                      site:up:fresh and present_over_time(site:up:fresh[89s])
                    )
                  )
                  or ha_cause_info{cause="dependency_down",exported_service=""}
                )
              )
              unless on (namespace, env, environment, team) (
                (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
                unless on (namespace, env, environment, team, target_site) (
                  site:overdue_seconds and present_over_time(site:overdue_seconds[89s])
                )
              )
            )
          )
          unless (
            (
              abs(
                time()
                - label_replace(
                  min by (namespace, env, environment, team) (
                    site:overdue_seconds and present_over_time(site:overdue_seconds[89s])
                  ),
                  "answers", "yes", "", ""
                )
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  site:database_awaited and present_over_time(site:database_awaited[89s])
                )
              ) < 240
            )
            unless on (namespace, env, environment, team, answers) ALERTS{alertname="SitesDown",alertstate="firing"}
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: site
          site: all
          answers: "{{ $labels.answers }}"
        annotations:
          summary: >-
            No site serves the public name:{{ range $i, $site := printf
            "site:up:fresh{namespace=%q,env=%q,environment=%q,team=%q} == 0" $labels.namespace $labels.env
            $labels.environment $labels.team | query | sortByLabel "target_site" }} {{ .Labels.target_site }}{{ if lt $i 2
            }}{{ with printf
            "ha_cause_info{service='site',scope=%q,who!='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            unless on (job, instance, scope)
            ha_cause_info{cause=~'never_seen_from_inside|behind_proxy|no_ipv6|own_network_fails',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            .Labels.target_site $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env
            $labels.environment $labels.team | query }} ({{ first . | label "is" }}){{ end }}{{ end }}{{ end }}
          description: >-
            Every site fails, even at its own address. Users get errors, and DNS has nowhere to send them. If the sites
            failed together, check what they share: a deployment, a certificate, the database.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/SitesDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SitesDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # All sites have failed together, so SitesDown pages instead. This lasts while one of them returns a moment after
      # another. All sites are known to be down. A site whose state is unknown may be serving the users. One that lacks a
      # dependency may only await its promotion, which must not change the pages on the lost site. The shortest outage that
      # an exporter reports.
      - record: site:down_with_all
        expr: >-
          (
            (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
            and on (namespace, env, environment, team) (
              max by (namespace, env, environment, team) (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
              unless on (namespace, env, environment, team) (
                (
                  site_info
                  unless on (namespace, env, environment, team, target_site) (
                    site:up:fresh and present_over_time(site:up:fresh[89s])
                  )
                )
                or ha_cause_info{cause="dependency_down",exported_service=""}
              )
            )
          )
          or (
            abs(
              time()
              - min by (namespace, env, environment, team, target_site) (
                label_join(
                  ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                  and present_over_time(ha_open_outage_seconds[89s]),
                  "target_site", "", "scope"
                )
              )
              - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                time() - last_over_time(ha_open_outage_seconds{service="site",exported_service=""}[3m])
                and on (namespace, env, environment, team) ALERTS{alertname="SitesDown",alertstate="firing"}
              )
            ) < 240
          )

      # Users are not served until DNS moves them, and the standby site may need an operator. When you move back to a
      # repaired site, DNS may send the users there just before its database is ready. So if a site responds with errors, the
      # alert also waits until users have been sent there for a minute.
      - alert: SiteDown
        expr: >-
          label_join(label_join(label_join(label_join(
            site:overdue_seconds and present_over_time(site:overdue_seconds[89s])
            and on (namespace, env, environment, team, target_site) (
              site:active_down:fresh and present_over_time(site:active_down:fresh[89s])
            )
            unless on (namespace, env, environment, team, target_site) (
              (
                site:overdue_seconds{answers="yes"} and present_over_time(site:overdue_seconds[89s])
                unless on (namespace, env, environment, team, target_site) (
                  site:active_down:fresh offset 1m or ALERTS{alertname="SiteDown"}
                )
              )
              or (
                (
                  (site:down_with_all and present_over_time(site:down_with_all[89s]))
                  or (site:database_awaited and present_over_time(site:database_awaited[89s]))
                )
                unless on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteDown",alertstate="firing"}
              )
            ), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: site
          site: "{{ $labels.target_site }}"
          answers: "{{ $labels.answers }}"
        annotations:
          summary: >-
            {{ $labels.target_site }}: down for {{ $value | humanizeDuration }}{{ with printf
            "ha_cause_info{service='site',scope=%q,who!='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            unless on (job, instance, scope)
            ha_cause_info{cause=~'never_seen_from_inside|behind_proxy|no_ipv6|own_network_fails',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.target_site $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env
            $labels.environment $labels.team | query }} ({{ first . | label "is" }}){{ end }}, {{ if printf
            "site:active:fresh{target_site=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.target_site
            $labels.namespace $labels.env $labels.environment $labels.team | query }}and users are sent there{{ else if
            printf
            "ha_cause_info{cause='name_server_keeps_failed_site',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.namespace $labels.env $labels.environment $labels.team | query }}and a name server still sends users
            there{{ else if printf "site:active:fresh{namespace=%q,env=%q,environment=%q,team=%q}" $labels.namespace
            $labels.env $labels.environment $labels.team | query }}users are sent elsewhere{{ if printf
            "ha_cause_info{cause='sent_to_standby',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.namespace $labels.env $labels.environment $labels.team | query }} and fail there, too{{ end }}{{ else
            }}and the active site is unknown{{ end }}
          description: >-
            {{ if printf "site_check_up{target_site=%q,check='provider',namespace=%q,env=%q,environment=%q,team=%q} == 1 and
            on (target_site) site:active:fresh{namespace=%q,env=%q,environment=%q,team=%q}" $labels.target_site
            $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env $labels.environment
            $labels.team | query }}The site still passes the DNS provider's check, so the provider will not fail over. The
            runbook says when to move DNS manually. {{ end }}Users were sent to this site when it stopped serving the public
            name. If another site is up, the DNS provider should fail over, and users follow as their caches expire. The
            alert lasts until this site is up again. Check that DNS moves the users, and that the database accepts writes.{{
            with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/SiteDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # If the active site is lost, this second expression raises the alert together with SiteDown, so that you get one
      # message. It ends with SiteDown, or 150 s after the service is up again on another site. Under vmalert, only the first
      # expression raises the alert, in a message of its own. To try the second one in a query, leave out `> time() - 1`.
      # Thresholds: postgres:promotion_margin_seconds = 15.
      - alert: PostgresPromoteByHand
        expr: >-
          group by (namespace, env, environment, team, scope, target_site) (
            (
              label_join(
                max by (namespace, env, environment, team, pg_cluster, target_site) (postgres_ha_member_up) == 0,
                "scope", "", "pg_cluster"
              )
              and on (namespace, env, environment, team, scope) ha_cause_info{cause="only_by_hand",exported_service=""}
              unless on (namespace, env, environment, team, scope) (
                ha_cause_info{cause=~"about_to_take_over|not_taken_over",exported_service=""}
                or ha_service_up{service="postgres",exported_service=""} == 1
                or ALERTS{alertname="PostgresPromoteByHand",target_site=""}
              )
              and on (namespace, env, environment, team) ha_open_outage_seconds{service="site",exported_service=""} > 15
              and on (namespace, env, environment, team, target_site) timestamp(ALERTS{alertname="SiteDown"}) > time() - 1
            )
            or (
              ALERTS{alertname="PostgresPromoteByHand"}
              unless (
                ALERTS{alertname="PostgresPromoteByHand"}
                and on (namespace, env, environment, team, target_site) (
                  site:active_down:fresh and present_over_time(site:active_down:fresh[89s])
                )
                unless on (namespace, env, environment, team, scope)
                  last_over_time(ha_open_outage_seconds{service="postgres",exported_service=""}[150s])
              )
              and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteDown"}
            )
          )
        labels:
          severity: critical
          priority: P0
          component: postgres
          site: all
          pg_cluster: "{{ $labels.scope }}"
          service: postgres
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

      # If the active site is lost, this second expression raises the alert together with SiteDown, so that you get one
      # message. It ends with SiteDown, or 150 s after the service is up again on another site. Under vmalert, only the first
      # expression raises the alert, in a message of its own. To try the second one in a query, leave out `> time() - 1`.
      # Thresholds: redis:failover_margin_seconds = 15.
      - alert: RedisNoMaster
        expr: >-
          group by (namespace, env, environment, team, scope, target_site) (
            (
              ha_holder_info{service="redis",exported_service=""}
              and on (namespace, env, environment, team, scope) (
                count by (namespace, env, environment, team, scope) (
                  group by (namespace, env, environment, team, scope, target_site) (
                    ha_holder_info{service="redis",exported_service=""}
                  )
                ) > 1
              )
              and on (namespace, env, environment, team, scope) (
                ha_open_outage_seconds{service="redis",exported_service=""}
                > ha_rto_objective_seconds{exported_service=""} + 15
                > on (namespace, env, environment, team) group_left () (
                  max by (namespace, env, environment, team) (ha_open_outage_seconds{service="site",exported_service=""})
                  - 60
                )
              )
              unless on (namespace, env, environment, team, scope) (
                ha_service_up{service="redis",exported_service=""} == 1 or ALERTS{alertname="RedisNoMaster",target_site=""}
              )
              and on (namespace, env, environment, team, target_site) timestamp(ALERTS{alertname="SiteDown"}) > time() - 1
            )
            or (
              ALERTS{alertname="RedisNoMaster"}
              unless (
                ALERTS{alertname="RedisNoMaster"}
                and on (namespace, env, environment, team, target_site) (
                  site:active_down:fresh and present_over_time(site:active_down:fresh[89s])
                )
                unless on (namespace, env, environment, team, scope)
                  last_over_time(ha_open_outage_seconds{service="redis",exported_service=""}[150s])
              )
              and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteDown"}
            )
          )
        labels:
          severity: critical
          priority: P0
          component: redis
          site: all
          master_name: "{{ $labels.scope }}"
          service: redis
        annotations:
          summary: >-
            {{ $labels.scope }}: no writable master since its site was lost{{ with printf "group by (cause, who, is)
            (ha_cause_info{service='redis',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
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

      # The sites that do not respond, or that have been down or failed the provider's check for three minutes. A standby
      # that awaits its promotion may fail a check that needs its database, so the exporter judges whether it has another
      # reason. A site that fails half of its requests is down and up by chance. While it still serves some, and the share is
      # proven, SiteRequestsFail reports it. Thresholds: site:often_down_ratio = 0.12, site:failure_ratio = 0.05.
      - record: site:unready_sites
        expr: >-
          (
            (
              (
                (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
                and on (namespace, env, environment, team, target_site) (
                  (
                    site_check_failure_info{check="public",reason=~"connect_timeout|unreachable"}
                    and on (namespace, env, environment, team, target_site) (
                      max by (namespace, env, environment, team, target_site) (site_check_up) == 0
                    )
                    unless on (namespace, env, environment, team, job, instance, target_site) site_observer_info
                  )
                  or site:up:fresh offset 3m == 0
                )
              )
              or max by (namespace, env, environment, team, target_site) (
                label_replace(
                  (
                    min by (namespace, env, environment, team, scope) (
                      ha_downtime_ratio{service="site_check",exported_service=""}
                    ) > 0.12
                  )
                  and group by (namespace, env, environment, team, scope) (
                    ha_cause_level_info{cause_alert="SiteStandbyNotReady",exported_service=""}
                    and present_over_time(ha_cause_level_info[89s])
                  ),
                  "target_site", "$1", "scope", "(.+)/provider"
                )
              )
            )
            unless (
              min by (namespace, env, environment, team, target_site) (site_failure_low_ratio) > 0.05
              and on (namespace, env, environment, team, target_site) (
                site_check_last_success_timestamp_seconds{check="public"}
                > on (namespace, env, environment, team, job, instance) group_left ()
                  max by (namespace, env, environment, team, job, instance) (sentinel_exporter_time_seconds - 60)
              )
            )
          )
          or (
            (
              max by (namespace, env, environment, team, target_site) (
                site_check_up{check="provider"} and present_over_time(site_check_up[89s])
              ) == 0
            )
            and max by (namespace, env, environment, team, target_site) (site_check_up{check="provider"} offset 3m) == 0
            unless on (namespace, env, environment, team, target_site) (
              (site:active:fresh and present_over_time(site:active:fresh[89s]))
              or label_join(
                ha_cause_info{cause="awaits_promotion",exported_service=""}
                unless on (namespace, env, environment, team, job, instance, who)
                  ha_cause_level_info{cause_alert="SiteStandbyNotReady",exported_service=""},
                "target_site", "", "who"
              )
            )
            and on (namespace, env, environment, team) (site:active:fresh and present_over_time(site:active:fresh[89s]))
          )

      # The loss of the active site would then be an outage without a failover.
      - alert: SiteStandbyNotReady
        expr: >-
          site:unready_sites and present_over_time(site:unready_sites[89s]) unless site:active_down:fresh
          unless (
            site:down_with_all
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.target_site }}: the standby site {{ if printf
            "site_check_failure_info{target_site=%q,check='public',reason=~'connect_timeout|unreachable',namespace=%q,env=%q,environment=%q,team=%q}"
            $labels.target_site $labels.namespace $labels.env $labels.environment $labels.team | query }}does not respond,
            and {{ end }}is not ready for a failover{{ if printf
            "site:up:fresh{target_site=%q,namespace=%q,env=%q,environment=%q,team=%q} == 0" $labels.target_site
            $labels.namespace $labels.env $labels.environment $labels.team | query }}{{ with printf
            "ha_cause_info{service='site',scope=%q,who!='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            unless on (job, instance, scope)
            ha_cause_info{cause=~'never_seen_from_inside|behind_proxy|no_ipv6|own_network_fails',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.target_site $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env
            $labels.environment $labels.team | query }} ({{ first . | label "is" }}){{ end }}{{ else }}{{ with printf
            "site_check_cause_info{target_site=%q,check='provider',namespace=%q,env=%q,environment=%q,team=%q}"
            $labels.target_site $labels.namespace $labels.env $labels.environment $labels.team | query }} (provider's check:
            {{ first . | label "is" }}){{ end }}{{ end }}
          description: >-
            The site does not serve the public URL at its own address, or fails the DNS provider's check. Users are
            unaffected. But if the active site failed now, they would be sent to a site that is down, or the provider would
            not fail over. Repair it before any work on the active site.{{ with query "sentinel:links{runbooks!=''}" }} {{
            first . | label "runbooks" }}runbooks/SiteStandbyNotReady.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteStandbyNotReady.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The beginning of an outage that has its own page, and for which the users are waiting: that of the site to which DNS
      # sends them, that of PostgreSQL, or a promotion. A lost site that has taken them back without serving them does not
      # count, and none of these explains a wrong record. The shortest outage that an exporter reports.
      - record: site:users_wait_since_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team) (
            (
              (
                time()
                - min by (namespace, env, environment, team, target_site) (
                  label_join(
                    ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                    and present_over_time(ha_open_outage_seconds[89s]),
                    "target_site", "", "scope"
                  )
                )
              )
              and (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
              and on (namespace, env, environment, team, target_site) (
                (site:active:fresh and present_over_time(site:active:fresh[89s])) or site_dns_active == 1
              )
              unless on (namespace, env, environment, team) ha_cause_info{cause="sent_to_standby",exported_service=""}
              unless on (namespace, env, environment, team, target_site) (
                ALERTS{alertname="SiteDown",answers="no"}
                and on (namespace, env, environment, team, target_site) site_http_status_code{check="public"}
                and on (namespace, env, environment, team, target_site) site_check_up{check="provider"} == 1
              )
            )
            or (
              site:database_failed_timestamp_seconds{service="postgres"}
              and present_over_time(site:database_failed_timestamp_seconds[89s])
              and on (namespace, env, environment, team, scope) (
                max by (namespace, env, environment, team, scope) (ha_service_up{service="postgres",exported_service=""})
                == 0
              )
              and on (namespace, env, environment, team) (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
            )
            or (
              time() - last_over_time(ha_open_outage_seconds{service=~"postgres|postgres_rw",exported_service=""}[3m])
              and on (namespace, env, environment, team, scope) ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"}
              and on (namespace, env, environment, team) ha_cause_info{cause="sent_to_standby",exported_service=""}
            )
          )
          unless on (namespace, env, environment, team) (
            site_dns_active{target_site="foreign"} == 1
            or ha_cause_info{cause=~"name_gone|name_without_address",exported_service=""}
          )

      # The name is missing, or points to a wrong address or to a standby that was not promoted. After a site has returned,
      # DNS gets the time that it needs to follow. Each resolver has a series that shows whether its clients are served. All
      # sites are known to be down. A site whose state is unknown may be serving the users. One that lacks a dependency may
      # only await its promotion, which must not change the pages on the lost site. DNS sends these clients to a site that
      # fails and serves in turn. The alerts on that site report it, once its share is known.
      - alert: SiteUnreachable
        expr: >-
          (
            max by (namespace, env, environment, team) (
              ha_service_up{service="site_path",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 0
          )
          unless on (namespace, env, environment, team) (
            (
              max by (namespace, env, environment, team) (site:up:fresh and present_over_time(site:up:fresh[89s])) == 0
              unless on (namespace, env, environment, team) (
                (
                  site_info
                  unless on (namespace, env, environment, team, target_site) (
                    site:up:fresh and present_over_time(site:up:fresh[89s])
                  )
                )
                or ha_cause_info{cause="dependency_down",exported_service=""}
              )
            )
            or ha_cause_info{cause="dns_return_awaited",exported_service=""}
            or label_join(
              site_dns_active == 1
              and on (namespace, env, environment, team, target_site) (
                label_replace(
                  ha_recent_outages{service="site_check",scope=~".+/public",exported_service=""},
                  "target_site", "$1", "scope", "(.+)/public"
                ) > 1
              )
              and on (namespace, env, environment, team, target_site) (
                site_check_last_success_timestamp_seconds{check="public"}
                > on (namespace, env, environment, team, job, instance) group_left ()
                  max by (namespace, env, environment, team, job, instance) (sentinel_exporter_time_seconds - 60)
              ),
              "scope", "", "resolver"
            )
          )
          unless (
            (
              abs(
                time()
                -
                  min by (namespace, env, environment, team) (
                    ha_open_outage_seconds{service="site_path",exported_service=""}
                  )
                - max by (namespace, env, environment, team) (
                  (
                    time() - last_over_time(ha_open_outage_seconds{service="site",exported_service=""}[3m])
                    and on (namespace, env, environment, team) ALERTS{alertname="SitesDown",alertstate="firing"}
                  )
                  or (
                    site:users_wait_since_timestamp_seconds
                    and present_over_time(site:users_wait_since_timestamp_seconds[89s])
                  )
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="SiteUnreachable",alertstate="firing"}
          )
        for: 45s
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: site
          site: all
        annotations:
          summary: >-
            No client reaches the public service{{ range printf "topk(1,
            site:active_down:fresh{namespace=%q,env=%q,environment=%q,team=%q} and
            site:active:fresh{namespace=%q,env=%q,environment=%q,team=%q}) unless on ()
            ha_cause_info{cause='sent_to_standby',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env $labels.environment
            $labels.team $labels.namespace $labels.env $labels.environment $labels.team | query }}. Users are sent to {{
            .Labels.target_site }}, which is down{{ with printf
            "ha_cause_info{service='site',scope=%q,who!='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            unless on (job, instance, scope)
            ha_cause_info{cause=~'never_seen_from_inside|behind_proxy|no_ipv6|own_network_fails',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            .Labels.target_site $labels.namespace $labels.env $labels.environment $labels.team $labels.namespace $labels.env
            $labels.environment $labels.team | query }} ({{ first . | label "is" }}){{ end }}{{ else }}{{ with printf "group
            by (cause, who, is)
            (ha_cause_info{service='site',scope='all',who!='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" | sortByLabel "cause"
            }}{{ with first . }}. {{ .Labels.who }}: {{ .Labels.is }}{{ end }}{{ end }}{{ end }}
          description: >-
            A site is up, but no resolver sends its clients to an address that serves them. Check the DNS record of the
            public name first. If it leads to the standby while the first site is up, move it back, and do not promote.{{
            with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/SiteUnreachable.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteUnreachable.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Users are still sent to that site. The alert does not fire once the site is up again, or for five minutes after all
      # sites were down, because the provider needs some time to notice that one is up.
      - alert: SiteFailoverOverdue
        expr: >-
          (
            max by (namespace, env, environment, team, target_site) (
              timestamp(site_failover_expected_timestamp_seconds)
              - (
                (
                  site_failover_expected_timestamp_seconds
                  - on (namespace, env, environment, team, job, instance) group_left ()
                    max by (namespace, env, environment, team, job, instance) (
                      sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                    )
                )
                or site_failover_expected_timestamp_seconds
              )
            )
            > on (namespace, env, environment, team) group_left ()
              max by (namespace, env, environment, team) (site_failover_overdue_objective_seconds)
          )
          unless (site:up:fresh and present_over_time(site:up:fresh[89s])) == 1
          unless on (namespace, env, environment, team) (
            min_over_time(max by (namespace, env, environment, team) (site:up:fresh)[5m:15s]) == 0
          )
          unless on (namespace, env, environment, team, target_site) (
            label_join(
              min_over_time(ha_open_outage_seconds{service="site",exported_service=""}[90s]) > 65
              unless ha_open_outage_seconds{exported_service=""} offset 55s > 65,
              "target_site", "", "scope"
            )
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="SiteFailoverOverdue",alertstate="firing"}
          )
          unless (
            (
              abs(
                time()
                - min by (namespace, env, environment, team, target_site) (
                  label_join(
                    ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                    and present_over_time(ha_open_outage_seconds[89s]),
                    "target_site", "", "scope"
                  )
                )
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  site:database_failed_timestamp_seconds
                  and on (namespace, env, environment, team, scope)
                    ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)",alertstate="firing"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="SiteFailoverOverdue",alertstate="firing"}
          )
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.target_site }}: fails the DNS provider's check, and is still in DNS {{ $value | humanizeDuration }}
            after it should have left{{ with printf
            "site_check_cause_info{target_site=%q,check='provider',namespace=%q,env=%q,environment=%q,team=%q}"
            $labels.target_site $labels.namespace $labels.env $labels.environment $labels.team | query }} (provider's check:
            {{ first . | label "is" }}){{ end }}
          description: >-
            According to its own settings, the provider should have failed over. Its health check is disabled, is inverted,
            or checks something else. The runbook says when to move DNS manually.{{ with query "sentinel:links{runbooks!=''}"
            }} {{ first . | label "runbooks" }}runbooks/SiteFailoverOverdue.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteFailoverOverdue.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: site-probe-2
    interval: 5s
    rules:
      # When the site failed to which a resolver still sends its clients. Its cache may take until the site's RTO to expire.
      # The shortest outage that an exporter reports.
      - record: site:cached_site_down_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, scope) (
            label_join(
              (site_dns_active == 1)
              * on (namespace, env, environment, team, target_site) group_left () (
                time()
                - min by (namespace, env, environment, team, target_site) (
                  label_join(
                    ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                    and present_over_time(ha_open_outage_seconds[89s]),
                    "target_site", "", "scope"
                  )
                )
              ),
              "scope", "", "resolver"
            )
          )
          unless max by (namespace, env, environment, team, scope) (
            label_join(
              ha_cause_info{cause=~"name_server_keeps_failed_site|name_server_lacks_name",exported_service=""}
              and present_over_time(ha_cause_info[89s]),
              "scope", "", "who"
            )
          )
          unless on (namespace, env, environment, team, scope) (
            ha_open_outage_seconds{service="site_path",exported_service=""}
            > on (namespace, env, environment, team) group_left ()
              max by (namespace, env, environment, team) (ha_rto_objective_seconds{service="site",exported_service=""})
          )

      # Their clients are not served, for every exporter that queries the same server.
      - record: site:failing_resolvers
        expr: >-
          min by (namespace, env, environment, team, scope) (
            max by (namespace, env, environment, team, scope, fingerprint) (
              (
                (
                  ha_service_up{service="site_path",exported_service=""}
                  * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint)
                    topk by (namespace, env, environment, team, job, instance, scope) (1, site_target_info)
                )
                or on (namespace, env, environment, team, job, instance, scope)
                  ha_service_up{service="site_path",exported_service=""}
              )
              and ignoring (fingerprint) present_over_time(ha_service_up[89s])
            )
          ) == 0

      # These users have an outage while all others are served. A resolver that fails for every name has another alert, and
      # so has an outage of all clients, unless it is short. Resolvers that time out or respond with an error. Their clients
      # fall back to another one. DNS sends these clients to a site that fails and serves in turn. The alerts on that site
      # report it, once its share is known. Each resolver has a series that shows whether its clients are served. Thresholds:
      # site:short_outage_seconds = 45.
      - alert: SiteClientsNotServed
        expr: >-
          (
            (
              site:failing_resolvers and present_over_time(site:failing_resolvers[89s])
              unless max by (namespace, env, environment, team, scope) (
                label_join(
                  ha_cause_info{service="site",scope="all",cause=~"resolver_silent|name_error",exported_service=""}
                  and present_over_time(ha_cause_info[89s]),
                  "scope", "", "who"
                )
              )
              unless on (namespace, env, environment, team, scope) (
                label_join(
                  site_dns_active == 1
                  and on (namespace, env, environment, team, target_site) (
                    label_replace(
                      ha_recent_outages{service="site_check",scope=~".+/public",exported_service=""},
                      "target_site", "$1", "scope", "(.+)/public"
                    ) > 1
                  )
                  and on (namespace, env, environment, team, target_site) (
                    site_check_last_success_timestamp_seconds{check="public"}
                    > on (namespace, env, environment, team, job, instance) group_left ()
                      max by (namespace, env, environment, team, job, instance) (sentinel_exporter_time_seconds - 60)
                  ),
                  "scope", "", "resolver"
                )
                or label_join(ha_cause_info{cause="dns_return_awaited",exported_service=""}, "scope", "", "who")
              )
              unless on (namespace, env, environment, team) (
                (
                  max by (namespace, env, environment, team) (
                    ha_service_up{service="site_path",exported_service=""} and present_over_time(ha_service_up[89s])
                  ) == 0
                )
                unless (
                  min by (namespace, env, environment, team) (
                    ha_open_outage_seconds{service="site_path",exported_service=""}
                  ) < 45
                )
              )
            )
            or max by (namespace, env, environment, team, scope) (
              label_join(
                ha_cause_info{cause=~"name_server_keeps_failed_site|name_server_lacks_name",exported_service=""}
                and present_over_time(ha_cause_info[89s]),
                "scope", "", "who"
              )
            )
          )
          unless (
            (
              abs(
                time()
                - min by (namespace, env, environment, team, scope) (
                  ha_open_outage_seconds{service="site_path",exported_service=""}
                )
                - site:cached_site_down_timestamp_seconds
              ) < 240
            )
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="SiteClientsNotServed",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: site
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: clients of this resolver are not served{{ with printf
            "ha_cause_info{service='site',scope='all',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }}: it {{ first . | label
            "is" }}{{ end }}
          description: >-
            Clients of other resolvers are served. This resolver returns another address for the public name, or none, so its
            clients cannot reach the service. Look for a local record or a blocklist entry, and empty its cache.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/SiteClientsNotServed.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteClientsNotServed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The lowest share of downtime if all exporters have just seen a failure, or else 0. One exporter may have a broken
      # network. Thresholds: site:recent_failure_seconds = 75, site:repeated_outage_ratio = 0, site:repeated_outages = 0.
      - record: site:public_name_failing_again
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            (
              (
                ha_downtime_ratio{service=~"site",exported_service=""} and present_over_time(ha_downtime_ratio[89s])
                unless on (namespace, env, environment, team, job, instance, scope) label_replace(
                  site_observer_info
                  and on (namespace, env, environment, team, job, instance, target_site)
                    label_join(ha_active{service="site",scope="all",exported_service=""} == 1, "target_site", "", "holder"),
                  "scope", "all", "", ""
                )
              )
              or on (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"site",exported_service=""} and present_over_time(ha_downtime_ratio[89s])
              )
            )
            * (ha_since_last_failure_seconds{exported_service=""} < bool 75 or 0 * ha_downtime_ratio{exported_service=""})
          )
          and (
            (
              max by (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"site.*",exported_service=""}
              ) > 0
            )
            unless (
              max by (namespace, env, environment, team, service, scope) (
                ha_recent_outages{service=~"site.*",exported_service=""}
              ) <= 0
            )
          )

      # The requests to the public name fail because those to the active site do, which has paged.
      - record: site:active_paged
        expr: >-
          ha_active{service="site",scope="all",exported_service=""} == 1
          and on (namespace, env, environment, team, holder)
            label_join(ALERTS{alertname="SiteRequestsFail",alertstate="firing"}, "holder", "", "target_site")

      # Each outage may be too short for its own alert, but together they do as much harm as a long one. Thresholds:
      # site:often_down_ratio = 0.12.
      - alert: SiteOftenDown
        expr: >-
          max by (namespace, env, environment, team, scope) (
            min by (namespace, env, environment, team, service, scope) (
              ha_downtime_ratio{service=~"site|site_path",exported_service=""} and present_over_time(ha_downtime_ratio[89s])
              and on (namespace, env, environment, team, job, instance, service, scope)
                ha_cause_level_info{cause_alert="SiteOftenDown",exported_service=""}
            )
            and on (namespace, env, environment, team, scope) (
              (site:public_name_failing_again and present_over_time(site:public_name_failing_again[89s])) > 0.12
              or ALERTS{alertname="SiteOftenDown",component="site"}
            )
          )
          unless (
            (
              abs(
                time()
                - min by (namespace, env, environment, team, scope) (
                  ha_open_outage_seconds{service=~"site|site_path",exported_service=""}
                  or (
                    ha_since_last_failure_seconds{service=~"site|site_path",exported_service=""}
                    + (ha_last_outage_seconds{exported_service=""} or 0 * ha_since_last_failure_seconds{exported_service=""})
                  )
                )
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  (
                    min_over_time(
                      ALERTS_FOR_STATE{alertname=~"SiteDown|SitesDown|SiteUnreachable|Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)"}[10m]
                    )
                    and ignoring (alertstate)
                      ALERTS{alertname=~"SiteDown|SitesDown|SiteUnreachable|Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)",alertstate="firing"}
                  ) - 60
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              ((ALERTS_FOR_STATE{alertname=~"SiteDown|SitesDown|SiteUnreachable|Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)"} or ha_open_outage_seconds{exported_service=""} or site_check_failure_info) unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="SiteOftenDown",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, scope) (
            site:active_paged and present_over_time(site:active_paged[89s])
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="SiteOftenDown",alertstate="firing"}
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P0
          component: site
          site: all
        annotations:
          summary: >-
            The public name: down for {{ $value | humanizePercentage }} of the time{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service=~'site|site_path',scope=%q,cause_alert='SiteOftenDown',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
            page lists them, with their causes where they are known.{{ with query "sentinel:links{runbooks!=''}" }} {{ first
            . | label "runbooks" }}runbooks/SiteOftenDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteOftenDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: site-probe-normal
    interval: 15s
    rules:
      # The lowest share counts, because an exporter may have network problems of its own. Thresholds:
      # site:repeated_outage_ratio = 0, site:repeated_outages = 0.
      - record: site:lowest_downtime
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            min by (namespace, env, environment, team, service, scope, fingerprint) (
              (
                (
                  (
                    ha_downtime_ratio{service=~"site.*",exported_service=""}
                    * on (namespace, env, environment, team, job, instance, service, scope) group_left (fingerprint)
                      topk by (namespace, env, environment, team, job, instance, service, scope) (1, site_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, service, scope)
                    ha_downtime_ratio{service=~"site.*",exported_service=""}
                )
                and ignoring (fingerprint) present_over_time(ha_downtime_ratio[89s])
                unless on (namespace, env, environment, team, job, instance, scope) (
                  label_replace(site_observer_info, "scope", "$1", "target_site", "(.+)")
                  or label_replace(site_observer_info, "scope", "$1/public", "target_site", "(.+)")
                  or label_replace(
                    site_observer_info
                    and on (namespace, env, environment, team, job, instance, target_site)
                      label_join(ha_active{service="site",scope="all",exported_service=""} == 1, "target_site", "", "holder"),
                    "scope", "all", "", ""
                  )
                )
              )
              or on (namespace, env, environment, team, service, scope, fingerprint) (
                (
                  (
                    ha_downtime_ratio{service=~"site.*",exported_service=""}
                    * on (namespace, env, environment, team, job, instance, service, scope) group_left (fingerprint)
                      topk by (namespace, env, environment, team, job, instance, service, scope) (1, site_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, service, scope)
                    ha_downtime_ratio{service=~"site.*",exported_service=""}
                )
                and ignoring (fingerprint) present_over_time(ha_downtime_ratio[89s])
              )
            )
          )
          and (
            (
              max by (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"site.*",exported_service=""}
              ) > 0
            )
            unless (
              max by (namespace, env, environment, team, service, scope) (
                ha_recent_outages{service=~"site.*",exported_service=""}
              ) <= 0
            )
          )

      # The site is down, which has its own page. Short outages have none, and must not hide a lasting fault between them. An
      # exporter inside a site cannot see whether users reach it. It counts only while no exporter outside has a result. The
      # shortest outage that an exporter reports. Thresholds: site:short_outage_seconds = 45.
      - record: site:not_serving
        expr: >-
          (
            (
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
            ) == 0
          )
          unless (
            min by (namespace, env, environment, team, target_site) (
              label_join(
                ha_open_outage_seconds{service="site",scope!="all",exported_service=""}
                and present_over_time(ha_open_outage_seconds[89s]),
                "target_site", "", "scope"
              )
            ) < 45
          )

      # Some users of the site fail, while its other addresses keep it up.
      - alert: SiteAddressDown
        expr: >-
          (
            max by (namespace, env, environment, team, target_site, address) (
              site_address_up and present_over_time(site_address_up[89s])
            ) == 0
          )
          unless on (namespace, env, environment, team, target_site) (
            site:not_serving
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="SiteAddressDown",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.target_site }}: its address {{ $labels.address }} does not serve users, and another one does{{ with
            printf
            "ha_cause_info{service='site',who=%q,cause!~'address_fails|some_requests_fail|slow',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.address $labels.namespace $labels.env $labels.environment $labels.team | query }} ({{ first . | label
            "is" }}){{ end }}
          description: >-
            DNS sends users to all addresses of a site in turn. Users who get this address see an error. Remove it from DNS,
            or repair the server behind it.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/SiteAddressDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteAddressDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The lowest share of downtime if all exporters have just seen a failure, or else 0. One exporter may have a broken
      # network. Thresholds: site:recent_failure_seconds = 75.
      - record: site:failing_again
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            min by (namespace, env, environment, team, service, scope, fingerprint) (
              (
                (
                  (
                    (
                      ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                      * on (namespace, env, environment, team, job, instance, service, scope) group_left (fingerprint)
                        topk by (namespace, env, environment, team, job, instance, service, scope) (1, site_target_info)
                    )
                    or on (namespace, env, environment, team, job, instance, service, scope)
                      ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                  )
                  and ignoring (fingerprint) present_over_time(ha_downtime_ratio[89s])
                  unless on (namespace, env, environment, team, job, instance, scope) (
                    label_replace(site_observer_info, "scope", "$1", "target_site", "(.+)")
                    or label_replace(site_observer_info, "scope", "$1/public", "target_site", "(.+)")
                    or label_replace(
                      site_observer_info
                      and on (namespace, env, environment, team, job, instance, target_site)
                        label_join(
                          ha_active{service="site",scope="all",exported_service=""} == 1,
                          "target_site", "", "holder"
                        ),
                      "scope", "all", "", ""
                    )
                  )
                )
                or on (namespace, env, environment, team, service, scope, fingerprint) (
                  (
                    (
                      ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                      * on (namespace, env, environment, team, job, instance, service, scope) group_left (fingerprint)
                        topk by (namespace, env, environment, team, job, instance, service, scope) (1, site_target_info)
                    )
                    or on (namespace, env, environment, team, job, instance, service, scope)
                      ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                  )
                  and ignoring (fingerprint) present_over_time(ha_downtime_ratio[89s])
                )
              )
              * ignoring (fingerprint) group_left () (
                ha_since_last_failure_seconds{exported_service=""} < bool 75 or 0 * ha_downtime_ratio{exported_service=""}
              )
            )
          )

      # Single failures between successes point to one broken server of several. The lower bound of their share begins the
      # alert. That bound varies by chance, so the alert lasts until the measured share, which is the value, is below half of
      # the threshold, or the failures have stopped. Thresholds: site:failure_ratio = 0.05, site:recent_failure_seconds = 75,
      # site:repair_seconds = 420.
      - record: site:single_failures:ratio
        expr: >-
          (
            min by (namespace, env, environment, team, target_site) (
              label_replace(
                ha_downtime_ratio{service="site_check",scope=~".+/public",exported_service=""}
                and present_over_time(ha_downtime_ratio[89s]),
                "target_site", "$1", "scope", "(.+)/public"
              )
            )
            and (
              min by (namespace, env, environment, team, target_site) (
                site_failure_low_ratio and present_over_time(site_failure_low_ratio[89s])
              ) > 0.05
            )
            unless (
              (
                min by (namespace, env, environment, team, target_site) (
                  label_replace(
                    ha_since_last_failure_seconds{service="site_check",scope=~".+/public",exported_service=""},
                    "target_site", "$1", "scope", "(.+)/public"
                  )
                ) > 75
              )
              unless on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteRequestsFail"}
            )
          )
          or (
            (
              min by (namespace, env, environment, team, target_site) (
                label_replace(
                  ha_downtime_ratio{service="site_check",scope=~".+/public",exported_service=""}
                  and present_over_time(ha_downtime_ratio[89s]),
                  "target_site", "$1", "scope", "(.+)/public"
                )
              )
              > 0.05 / 2
            )
            and last_over_time(site:single_failures:ratio[3m])
            and on (namespace, env, environment, team, target_site) ALERTS{alertname="SiteRequestsFail",alertstate="firing"}
            and (
              min by (namespace, env, environment, team, target_site) (
                label_replace(
                  ha_since_last_failure_seconds{service="site_check",scope=~".+/public",exported_service=""},
                  "target_site", "$1", "scope", "(.+)/public"
                )
              ) < 420
            )
          )

      # The share of downtime of a site or an address that keeps failing. Thresholds: site:often_down_ratio = 0.12.
      - record: site:often_down:ratio
        expr: >-
          max by (namespace, env, environment, team, target_site) (
            label_replace(
              max by (namespace, env, environment, team, scope) (
                min by (namespace, env, environment, team, service, scope) (
                  ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                  and present_over_time(ha_downtime_ratio[89s])
                  and on (namespace, env, environment, team, job, instance, service, scope)
                    ha_cause_level_info{cause_alert="SiteRequestsFail",exported_service=""}
                )
                and on (namespace, env, environment, team, scope) (
                  (
                    (
                      (site:failing_again and present_over_time(site:failing_again[89s])) > 0.12
                      or (
                        label_replace(
                          ALERTS{alertname="SiteRequestsFail",alertstate="pending"},
                          "scope", "$1", "target_site", "(.+)"
                        )
                        or label_replace(
                          ALERTS{alertname="SiteRequestsFail",alertstate="pending"},
                          "scope", "$1/public", "target_site", "(.+)"
                        )
                      )
                    )
                    and on (namespace, env, environment, team, scope) (
                      (site:lowest_downtime and present_over_time(site:lowest_downtime[89s])) > 0.12
                    )
                  )
                  or (
                    label_replace(
                      ALERTS{alertname="SiteRequestsFail",alertstate="firing"},
                      "scope", "$1", "target_site", "(.+)"
                    )
                    or label_replace(
                      ALERTS{alertname="SiteRequestsFail",alertstate="firing"},
                      "scope", "$1/public", "target_site", "(.+)"
                    )
                  )
                )
              ),
              "target_site", "$1", "scope", "(.+?)(/public)?"
            )
          )

      # When the fault began, also if its alert is held back.
      - record: site:since_timestamp_seconds:site_requests_fail
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(0 * (site:single_failures:ratio or site:often_down:ratio) + 1e9, "is_mark", "yes", "", "")
              or time() - last_over_time(site:since_timestamp_seconds:site_requests_fail[2m])
            ) >= 1e9
          )

      # Users notice these failures, although each is too short for an alert of its own.
      - alert: SiteRequestsFail
        expr: >-
          (
            (site:single_failures:ratio and present_over_time(site:single_failures:ratio[89s]))
            or (site:often_down:ratio and present_over_time(site:often_down:ratio[89s]))
          )
          unless on (namespace, env, environment, team, target_site) (
            ALERTS{alertname=~"SiteDown|SiteLost|SiteStandbyNotReady",alertstate="firing"}
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="SiteRequestsFail",alertstate="firing"}
          )
          unless (
            (
              abs(
                site:since_timestamp_seconds:site_requests_fail
                - on (namespace, env, environment, team, target_site) group_left ()
                  max by (namespace, env, environment, team, target_site) (
                    min_over_time(ALERTS_FOR_STATE{alertname="SiteAddressDown"}[10m])
                    and ignoring (alertstate) ALERTS{alertname="SiteAddressDown",alertstate="firing"}
                  )
              ) < 240
            )
            unless on (namespace, env, environment, team) present_over_time(
              ((ALERTS_FOR_STATE{alertname="SiteAddressDown"} or site:since_timestamp_seconds:site_requests_fail) unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
            )
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="SiteRequestsFail",alertstate="firing"}
          )
        for: 45s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.target_site }}: {{ $value | humanizePercentage }} of the recent requests have failed, and others were
            served{{ with printf
            "ha_cause_info{service='site',who=%q,cause!~'address_fails|some_requests_fail|slow',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.target_site $labels.namespace $labels.env $labels.environment $labels.team | query }} ({{ first . | label
            "is" }}){{ end }}
          description: >-
            The site is up, but some users get errors. Check for one broken server behind the load balancer, or for a limit
            that was reached.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/SiteRequestsFail.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteRequestsFail.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When the fault began, also if its alert is held back. Thresholds: site:fails_often_ratio = 0.025, site:failure_ratio
      # = 0.05.
      - record: site:since_timestamp_seconds:service_fails_often
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * label_join(
                    max by (namespace, env, environment, team, scope) (
                      min by (namespace, env, environment, team, service, scope) (
                        ha_downtime_ratio{service=~"site|site_path",exported_service=""}
                        and present_over_time(ha_downtime_ratio[89s])
                        and on (namespace, env, environment, team, job, instance, service, scope)
                          ha_cause_level_info{cause_alert="ServiceFailsOften",exported_service=""}
                      )
                      and on (namespace, env, environment, team, scope) (
                        (
                          site:failing_again > 0.025
                          and (
                            site:lowest_downtime > 0.05
                            unless on (namespace, env, environment, team, service, scope)
                              ha_open_outage_seconds{exported_service=""}
                          )
                        )
                        or ALERTS{alertname="ServiceFailsOften",component="site"}
                      )
                    ),
                    "target_site", "", "scope"
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(site:since_timestamp_seconds:service_fails_often[2m])
            ) >= 1e9
          )

      # Thresholds: site:fails_often_ratio = 0.025, site:failure_ratio = 0.05.
      - alert: ServiceFailsOften
        expr: >-
          label_join(
            max by (namespace, env, environment, team, scope) (
              min by (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"site|site_path",exported_service=""}
                and present_over_time(ha_downtime_ratio[89s])
                and on (namespace, env, environment, team, job, instance, service, scope)
                  ha_cause_level_info{cause_alert="ServiceFailsOften",exported_service=""}
              )
              and on (namespace, env, environment, team, scope) (
                (
                  (site:failing_again and present_over_time(site:failing_again[89s])) > 0.025
                  and (
                    (site:lowest_downtime and present_over_time(site:lowest_downtime[89s])) > 0.05
                    unless on (namespace, env, environment, team, service, scope) ha_open_outage_seconds{exported_service=""}
                  )
                )
                or ALERTS{alertname="ServiceFailsOften",component="site"}
              )
            ),
            "target_site", "", "scope"
          )
          unless on (namespace, env, environment, team, scope) (
            (
              abs(
                time()
                - min by (namespace, env, environment, team, scope) (
                  ha_open_outage_seconds{service=~"site|site_path",exported_service=""}
                  or (
                    ha_since_last_failure_seconds{service=~"site|site_path",exported_service=""}
                    + (ha_last_outage_seconds{exported_service=""} or 0 * ha_since_last_failure_seconds{exported_service=""})
                  )
                )
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  (
                    min_over_time(
                      ALERTS_FOR_STATE{alertname=~"SiteDown|SitesDown|SiteUnreachable|Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)|Redis(NoMaster|WriteRouteDown)"}[10m]
                    )
                    and ignoring (alertstate)
                      ALERTS{alertname=~"SiteDown|SitesDown|SiteUnreachable|Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)|Redis(NoMaster|WriteRouteDown)",alertstate="firing"}
                  ) - 60
                )
              ) < 240
            )
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
          unless (
            (
              abs(
                site:since_timestamp_seconds:service_fails_often
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  min_over_time(
                    ALERTS_FOR_STATE{alertname=~"SiteOftenDown|SiteRequestsFail|PostgresOftenDown|RedisOftenDown"}[10m]
                  )
                  and ignoring (alertstate)
                    ALERTS{alertname=~"SiteOftenDown|SiteRequestsFail|PostgresOftenDown|RedisOftenDown",alertstate="firing"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, scope) (
            ALERTS{alertname=~"SiteResolverDown|SiteClientsNotServed",alertstate="firing"}
            unless on (namespace, env, environment, team, scope) ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, target_site) (
            ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"}
            unless on (namespace, env, environment, team, target_site)
              ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: >-
            {{ if eq $labels.scope "all" }}The public name{{ else }}{{ $labels.scope }}{{ end }}: down for {{ $value |
            humanizePercentage }} of the time{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service=~'site|site_path',scope=%q,cause_alert='ServiceFailsOften',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Outages keep recurring, and have taken more than a twentieth of the time. The status page lists them, with their
            causes where they are known.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServiceFailsOften.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The share of downtime of a paging check that keeps failing, or else 0 while it is down. An overloaded server may
      # reject the exporter between its errors, which is no success. Thresholds: site:often_down_ratio = 0.12.
      - record: site:paging_check_down
        expr: >-
          max by (namespace, env, environment, team, target_site, check, check_namespace, check_env, check_environment, check_team) (
            label_replace(
              label_replace(
                max by (namespace, env, environment, team, scope, check_namespace, check_env, check_environment, check_team) (
                  min by (namespace, env, environment, team, service, scope, check_namespace, check_env, check_environment, check_team) (
                    (
                      (
                        ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                        * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                          topk by (namespace, env, environment, team, job, instance, scope) (1, site_target_info)
                      )
                      or on (namespace, env, environment, team, job, instance, scope)
                        ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                    )
                    and ignoring (fingerprint, check_namespace, check_env, check_environment, check_team)
                      present_over_time(ha_downtime_ratio[89s])
                    and on (namespace, env, environment, team, job, instance, service, scope)
                      ha_cause_level_info{cause_alert="SiteCheckDown",exported_service=""}
                  )
                  and on (namespace, env, environment, team, scope) (
                    (
                      (
                        (site:failing_again and present_over_time(site:failing_again[89s])) > 0.12
                        or label_join(
                          ALERTS{alertname="SiteCheckDown",alertstate="pending",labels_from=""}
                          or label_join(label_join(label_join(label_join(
                            ALERTS{alertname="SiteCheckDown",alertstate="pending",labels_from="check"},
                            "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                            "environment", "", "exporter_environment"), "team", "", "exporter_team"
                          ),
                          "scope", "/", "target_site", "check"
                        )
                      )
                      and on (namespace, env, environment, team, scope) (
                        (site:lowest_downtime and present_over_time(site:lowest_downtime[89s])) > 0.12
                      )
                    )
                    or label_join(
                      ALERTS{alertname="SiteCheckDown",alertstate="firing",labels_from=""}
                      or label_join(label_join(label_join(label_join(
                        ALERTS{alertname="SiteCheckDown",alertstate="firing",labels_from="check"},
                        "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                        "environment", "", "exporter_environment"), "team", "", "exporter_team"
                      ),
                      "scope", "/", "target_site", "check"
                    )
                  )
                ),
                "target_site", "$1", "scope", "([^/]+)/(.+)"
              ),
              "check", "$2", "scope", "([^/]+)/(.+)"
            )
          )
          or (
            0
            *
              group by (namespace, env, environment, team, target_site, check, check_namespace, check_env, check_environment, check_team) (
                (
                  (
                    site_check_pages
                    * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                      topk by (namespace, env, environment, team, job, instance, target_site, check) (1, site_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, target_site, check) site_check_pages
                )
                and on (namespace, env, environment, team, target_site, check, fingerprint) (
                  max by (namespace, env, environment, team, target_site, check, fingerprint) (
                    (
                      (
                        (
                          site_check_up
                          * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                            topk by (namespace, env, environment, team, job, instance, target_site, check) (
                              1,
                              site_target_info
                            )
                        )
                        or on (namespace, env, environment, team, job, instance, target_site, check) site_check_up
                      )
                      and ignoring (fingerprint) present_over_time(site_check_up[89s])
                    )
                    or (
                      (
                        (
                          (
                            last_over_time(site_check_up[90s])
                            * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                              topk by (namespace, env, environment, team, job, instance, target_site, check) (
                                1,
                                site_target_info
                              )
                          )
                          or on (namespace, env, environment, team, job, instance, target_site, check)
                            last_over_time(site_check_up[90s])
                        ) == 0
                      )
                      and ignoring (fingerprint) site_http_status_code
                    )
                  ) == 0
                )
              )
          )

      # When the fault began, also if its alert is held back.
      - record: site:since_timestamp_seconds:site_check_down
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(0 * site:paging_check_down + 1e9, "is_mark", "yes", "", "")
              or time() - last_over_time(site:since_timestamp_seconds:site_check_down[2m])
            ) >= 1e9
          )

      # The configuration asks for this page. The first failure takes about 15 s to reach Prometheus. A check that fails with
      # its whole site is a detail of that outage.
      - alert: SiteCheckDown
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(
            site:paging_check_down and present_over_time(site:paging_check_down[89s])
            unless on (namespace, env, environment, team, target_site) (
              (ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"} or site:not_serving)
              unless on (namespace, env, environment, team, target_site) (
                ALERTS{alertname="SiteCheckDown",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname="SiteCheckDown",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
            )
            unless (
              (
                abs(
                  site:since_timestamp_seconds:site_check_down
                  - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                    (
                      time()
                      - (
                        ha_open_outage_seconds{service=~"postgres|postgres_rw",exported_service=""}
                        < clamp_max(ha_rto_objective_seconds{exported_service=""}, 240) + 30
                      )
                    )
                    unless on (namespace, env, environment, team, service, scope) ha_service_up{exported_service=""} == 1
                  )
                ) < 240
              )
              unless on (namespace, env, environment, team) (
                ALERTS{alertname="SiteCheckDown",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname="SiteCheckDown",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
            ), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"),
            "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 105s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ if ne $labels.target_site "none" }}{{ $labels.target_site }}: {{ end }}{{ $labels.check }} fails{{ if gt
            $value 0.0 }} {{ $value | humanizePercentage }} of the time{{ end }}{{ with printf
            "site_check_cause_info{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.target_site
            $labels.check $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team
            | query }}: {{ first . | label "is" }}{{ with first . | label "address" }} ({{ . }}){{ end }}{{ end }}{{ with
            printf "group by (instance) (site_check_up{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q} ==
            0 and on () site_check_up{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q} == 1)"
            $labels.target_site $labels.check $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment
            $labels.exporter_team $labels.target_site $labels.check $labels.exporter_namespace $labels.exporter_env
            $labels.exporter_environment $labels.exporter_team | query | sortByLabel "instance" }}; seen by {{ first . |
            label "instance" }}{{ end }}
          description: >-
            A check that is marked to page fails for every exporter that can judge it. Try the target from another network,
            and look at its last change.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/SiteCheckDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteCheckDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # SiteVpnDown reports the check that tests a tunnel. If outages keep recurring, SiteDependencyDown stays open between
      # them.
      - record: site:failing_checks
        expr: >-
          (
            (
              max by (namespace, env, environment, team, target_site, check) (
                label_replace(
                  label_replace(
                    min by (namespace, env, environment, team, service, scope) (
                      ha_downtime_ratio{service=~"site_check",exported_service=""}
                      and present_over_time(ha_downtime_ratio[89s])
                      and on (namespace, env, environment, team, job, instance, service, scope)
                        ha_cause_level_info{cause_alert="SiteCheckFailsOften",exported_service=""}
                    ),
                    "target_site", "$1", "scope", "([^/]+)/(.+)"
                  ),
                  "check", "$2", "scope", "([^/]+)/(.+)"
                )
              )
              * on (namespace, env, environment, team, target_site, check) group_right ()
                group by (namespace, env, environment, team, target_site, check, dependency, check_namespace, check_env, check_environment, check_team) (
                  ALERTS{alertname="SiteDependencyDown",alertstate="firing",labels_from=""}
                  or label_join(label_join(label_join(label_join(
                    ALERTS{alertname="SiteDependencyDown",alertstate="firing",labels_from="check"},
                    "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                    "environment", "", "exporter_environment"), "team", "", "exporter_team"
                  )
                )
            )
            or
              max by (namespace, env, environment, team, target_site, check, dependency, check_namespace, check_env, check_environment, check_team) (
                (
                  (
                    (
                      (
                        site_dependency_up
                        * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                          topk by (namespace, env, environment, team, job, instance, target_site, check) (
                            1,
                            site_target_info
                          )
                      )
                      or on (namespace, env, environment, team, job, instance, target_site, check) site_dependency_up
                    )
                    and ignoring (fingerprint, check_namespace, check_env, check_environment, check_team)
                      present_over_time(site_dependency_up[89s])
                  ) == 0
                )
                unless on (namespace, env, environment, team, target_site, check, fingerprint, dependency) (
                  (
                    (
                      (
                        site_dependency_up
                        * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                          topk by (namespace, env, environment, team, job, instance, target_site, check) (
                            1,
                            site_target_info
                          )
                      )
                      or on (namespace, env, environment, team, job, instance, target_site, check) site_dependency_up
                    )
                    and ignoring (fingerprint) present_over_time(site_dependency_up[89s])
                  ) == 1
                )
              )
            or (
              0
              *
                group by (namespace, env, environment, team, target_site, check, check_namespace, check_env, check_environment, check_team) (
                  (
                    (
                      (
                        (
                          site_check_up{check!~"public|provider"}
                          * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                            topk by (namespace, env, environment, team, job, instance, target_site, check) (
                              1,
                              site_target_info
                            )
                        )
                        or on (namespace, env, environment, team, job, instance, target_site, check)
                          site_check_up{check!~"public|provider"}
                      ) == 0
                    )
                    unless on (namespace, env, environment, team, target_site, check, fingerprint) (
                      (
                        (
                          (
                            site_check_up
                            * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                              topk by (namespace, env, environment, team, job, instance, target_site, check) (
                                1,
                                site_target_info
                              )
                          )
                          or on (namespace, env, environment, team, job, instance, target_site, check) site_check_up
                        ) == 1
                      )
                      or (
                        (
                          site_check_pages
                          * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                            topk by (namespace, env, environment, team, job, instance, target_site, check) (
                              1,
                              site_target_info
                            )
                        )
                        or on (namespace, env, environment, team, job, instance, target_site, check) site_check_pages
                      )
                    )
                  )
                  or (
                    (
                      (
                        site_check_cause_info{cause="address_fails"}
                        * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                          topk by (namespace, env, environment, team, job, instance, target_site, check) (
                            1,
                            site_target_info
                          )
                      )
                      or on (namespace, env, environment, team, job, instance, target_site, check)
                        site_check_cause_info{cause="address_fails"}
                    )
                    and ignoring (fingerprint, check_namespace, check_env, check_environment, check_team)
                      present_over_time(site_check_cause_info[89s])
                  )
                )
            )
          )
          unless on (namespace, env, environment, team, target_site, check)
            site_check_cause_info{cause=~"tunnel_down|tunnel_mtu"}
          unless on (namespace, env, environment, team, target_site) (
            site:not_serving and present_over_time(site:not_serving[89s])
          )

  - name: site-probe-normal-2
    interval: 15s
    rules:
      # The same as site:up:fresh, for rules that are evaluated less often. An exporter inside a site cannot see whether
      # users reach it. It counts only while no exporter outside has a result.
      - record: site:state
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

      # Since when none of the site's servers and none of its own checks has responded, while it seemed to serve its users.
      - record: site:unreached_since_timestamp_seconds
        expr: >-
          (
            last_over_time(site:unreached_since_timestamp_seconds[1m])
            or time() * ((site:state and present_over_time(site:state[89s])) == 1)
          )
          and on (namespace, env, environment, team, target_site) (site:state and present_over_time(site:state[89s])) == 1
          and on (namespace, env, environment, team, target_site) (
            (
              (
                (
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
                postgres_ha_member_state{state=~"timeout|unreachable"} == 1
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
          )

      # The link to that site is probably down. A lost site seems to be up until its checks have failed, so only a request
      # that it served after its servers stopped responding counts. Thresholds: site:link_patience_seconds = 30.
      - alert: SiteLinkDown
        expr: >-
          label_join(label_join(label_join(label_join(
            (
              max by (namespace, env, environment, team, target_site) (
                (
                  site_check_last_success_timestamp_seconds{check="public"}
                  - on (namespace, env, environment, team, job, instance) group_left ()
                    max by (namespace, env, environment, team, job, instance) (
                      sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                    )
                )
                or site_check_last_success_timestamp_seconds{check="public"}
              )
              - on (namespace, env, environment, team, target_site) max by (namespace, env, environment, team, target_site) (
                site:unreached_since_timestamp_seconds and present_over_time(site:unreached_since_timestamp_seconds[89s])
              )
            ) > 30, "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"
          )
        keep_firing_for: 3m
        labels:
          severity: critical
          priority: P1
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.target_site }}: the link to this site is down, and the site still serves its users; do not promote
          description: >-
            The site responds at its public address, but its servers do not respond from here{{ with printf
            "site_check_cause_info{target_site=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.target_site
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "check" }} ({{ first . |
            label "check" }}: {{ first . | label "is" }}){{ end }}. A promotion would create a second leader. Replication
            between the sites has stopped. Check the tunnel from both ends. If SiteDown fires for this site, this no longer
            applies.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/SiteLinkDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteLinkDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The provider checks another URL than the one that users need. That matters if another site could serve them, once a
      # failover of the database would be over. It also matters if DNS has moved them to a standby that cannot serve them. A
      # site that still serves some requests passes that check by chance.
      - alert: SiteProviderCheckMisleads
        expr: >-
          (
            (
              max by (namespace, env, environment, team, target_site) (
                site_check_up{check="provider"}
                unless on (namespace, env, environment, team, job, instance, target_site) (
                  site_check_last_success_timestamp_seconds{check="public"}
                  > on (namespace, env, environment, team, job, instance) group_left ()
                    max by (namespace, env, environment, team, job, instance) (sentinel_exporter_time_seconds - 60)
                )
              ) == 1
            )
            and (
              (site:state and present_over_time(site:state[89s])) == 0 and site:state offset 90s == 0
              and on (namespace, env, environment, team) (site:state and present_over_time(site:state[89s])) == 1
            )
          )
          or (
            max by (namespace, env, environment, team, target_site) (site_check_up{check="provider"}) == 1
            and on (namespace, env, environment, team, target_site) (
              label_join(
                (ha_active{service="site",scope="all",exported_service=""} and present_over_time(ha_active[89s])) == 1,
                "target_site", "", "holder"
              )
              and on (namespace, env, environment, team, target_site) label_join(
                ha_cause_info{cause="awaits_promotion",exported_service=""} and present_over_time(ha_cause_info[89s]),
                "target_site", "", "who"
              )
            )
          )
        for: 30s
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.target_site }}: {{ with printf
            "ha_cause_info{cause='awaits_promotion',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.target_site $labels.namespace $labels.env $labels.environment $labels.team | query }}DNS has moved the
            users to this standby, which {{ first . | label "is" }}{{ else }}does not serve users{{ end }}, but passes the
            check of the DNS provider
          description: >-
            The provider sends users to a site that cannot serve them, or keeps them there. The runbook says when to move DNS
            manually. Let the provider check a URL that needs what the users need, such as /health/ready.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteProviderCheckMisleads.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The checks with `page: true` that have no result, except those that await their first poll.
      - record: site:paging_check_unknown
        expr: >-
          group by (namespace, env, environment, team, target_site, check, is, check_namespace, check_env, check_environment, check_team) (
            (site_check_cause_info and present_over_time(site_check_cause_info[89s]))
            * on (namespace, env, environment, team, job, instance, target_site, check) group_left (check_namespace, check_env, check_environment, check_team)
              topk by (namespace, env, environment, team, job, instance, target_site, check) (
                1,
                (
                  (
                    site_check_pages
                    * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                      topk by (namespace, env, environment, team, job, instance, target_site, check) (1, site_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, target_site, check) site_check_pages
                )
                unless on (namespace, env, environment, team, target_site, check, fingerprint) (
                  (
                    site_check_up
                    * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                      topk by (namespace, env, environment, team, job, instance, target_site, check) (1, site_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, target_site, check) site_check_up
                )
              )
          )
          unless on (namespace, env, environment, team, target_site) (site:state and present_over_time(site:state[89s])) == 0

      # When the fault began, also if its alert is held back.
      - record: site:since_timestamp_seconds:site_nobody_looking
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * (
                    (
                      max by (namespace, env, environment, team, scope) (
                        ha_look_interval_seconds{service="site",exported_service=""}
                      )
                      unless on (namespace, env, environment, team, scope) (
                        ha_service_up{service="site",exported_service=""} and present_over_time(ha_service_up[89s])
                      )
                    )
                    or label_replace(
                      count by (namespace, env, environment, team, check_namespace, check_env, check_environment, check_team) (
                        site:paging_check_unknown
                      ),
                      "scope", "none", "", ""
                    )
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(site:since_timestamp_seconds:site_nobody_looking[2m])
            ) >= 1e9
          )

      # All checks with the same labels share one alert, because they usually become unknown together.
      - alert: SiteNobodyLooking
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(
            (
              (
                max by (namespace, env, environment, team, scope) (
                  ha_look_interval_seconds{service="site",exported_service=""}
                )
                unless on (namespace, env, environment, team, scope) (
                  ha_service_up{service="site",exported_service=""} and present_over_time(ha_service_up[89s])
                )
              )
              or label_replace(
                count by (namespace, env, environment, team, check_namespace, check_env, check_environment, check_team) (
                  site:paging_check_unknown and present_over_time(site:paging_check_unknown[89s])
                ),
                "scope", "none", "", ""
              )
            )
            unless (
              (
                abs(
                  site:since_timestamp_seconds:site_nobody_looking
                  - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                    min_over_time(ALERTS_FOR_STATE{alertname="SiteLost",others="unknown"}[10m])
                    and ignoring (alertstate) ALERTS{alertname="SiteLost",others="unknown"}
                  )
                ) < 240
              )
              unless on (namespace, env, environment, team) (
                ALERTS{alertname="SiteNobodyLooking",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname="SiteNobodyLooking",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
            ), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"),
            "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: site
          site: all
        annotations:
          summary: >-
            {{ if eq "none" $labels.scope }}Checks that page have no result, such as {{ with printf
            "site:paging_check_unknown{check_namespace=%q,check_env=%q,check_environment=%q,check_team=%q,namespace=%q,env=%q,environment=%q,team=%q}"
            $labels.check_namespace $labels.check_env $labels.check_environment $labels.check_team $labels.exporter_namespace
            $labels.exporter_env $labels.exporter_environment $labels.exporter_team | query | sortByLabel "check" }}{{ first
            . | label "check" }}: {{ first . | label "is" }}{{ end }}{{ else }}{{ if eq "all" $labels.scope }}It is unknown
            whether the public name{{ else }}{{ $labels.scope }}: it is unknown whether the site{{ end }} serves users{{ with
            printf
            "ha_cause_info{service='site',scope=%q,who!='',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.scope $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team
            | query }}: {{ with first . }}{{ if ne .Labels.who $labels.scope }}{{ .Labels.who }} {{ end }}{{ .Labels.is }}{{
            end }}{{ end }}{{ end }}
          description: >-
            The service may be healthy, but its failure would raise no alert. The status page says what the exporter has
            observed.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/SiteNobodyLooking.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteNobodyLooking.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The exporters on a site that is lost or cut off. The alert on that site covers them for a day.
      - record: site:exporters_out_of_reach
        expr: >-
          count by (namespace, env, environment, team, job, instance) (
            label_replace(up{job="site-probe"}, "exporter_host", "$1", "instance", "(.+):[0-9]+")
            and on (namespace, env, environment, team, exporter_host) (
              label_replace(last_over_time(site_observer_info[1d]), "exporter_host", "$1", "instance", "(.+):[0-9]+")
              and on (namespace, env, environment, team, target_site)
                ALERTS{alertname=~"SiteLost|SiteLinkDown|SiteStandbyNotReady"}
              unless on (namespace, env, environment, team, target_site) (
                site_observer_info and present_over_time(site_observer_info[89s])
              )
            )
          )

      # Without an exporter, an outage would go unnoticed. The rule reads site_down_objective_seconds only to recognise the
      # exporter, so another program in this job does not replace it. An environment needs an exporter if it has a target in
      # this job, or had an exporter in any job within the last day. If the same job and instance now respond with other
      # environment labels, the exporter was only relabelled, and the old environment does not page. It does page if a target
      # with that job and instance is down, or if several environments have used that address at once. Thresholds:
      # site:shared_address_seconds = 900.
      - alert: SiteNoExporter
        expr: >-
          label_replace(
            (
              group by (namespace, env, environment, team) (
                last_over_time(site_down_objective_seconds[1d])
                unless on (job, instance) (
                  site_down_objective_seconds
                  unless on (job, instance) (
                    up == 0
                    or (
                      (
                        300
                        * count_over_time(
                          (count by (job, instance) (group by (namespace, env, environment, team, job, instance) (site_down_objective_seconds)) > 1)[1d:5m]
                        )
                      ) > 900
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team) (
                site_down_objective_seconds
                or (
                  sentinel_exporter_build_info{job="site-probe"}
                  and on (namespace, env, environment, team, job, instance) last_over_time(site_down_objective_seconds[1d])
                )
              )
            )
            or (
              group by (namespace, env, environment, team) (up{job="site-probe"})
              unless on (namespace, env, environment, team) (up{job="site-probe"} == 1 or site_down_objective_seconds)
            )
            or (absent(up{job="site-probe"}) unless on () last_over_time(site_down_objective_seconds[1d])),
            "job", "site-probe", "", ""
          )
          unless (
            (
              count by (namespace, env, environment, team, job) (site:exporters_out_of_reach)
              == count by (namespace, env, environment, team, job) (up{job="site-probe"})
            )
            unless on (namespace, env, environment, team, job) ALERTS{alertname="SiteNoExporter",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: site
          site: all
          job: site-probe
        annotations:
          summary: "site-probe: no exporter responds"
          description: >-
            Prometheus cannot scrape any exporter of this kind, or has no target for it. The sites are not monitored, and no
            other alert of this rule file can fire. Start the exporter, which also serves the runbook.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/SiteNoExporter.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteNoExporter.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - record: site:unexpected_failover_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, target_site) (
            timestamp(site_failovers_unexpected_total) and irate(site_failovers_unexpected_total[3m]) > 0
          )

      # The rule subtracts instead of using increase(), which extrapolates. After the failure of a site, the value is 0, and
      # the alert ends when the users leave the standby. SiteProviderCheckMisleads reports a move to one that cannot serve
      # them. Thresholds: site:event_window_seconds = 3600.
      - alert: SiteFailoverUnexpected
        expr: >-
          (
            (
              max by (namespace, env, environment, team, target_site) (
                site_failovers_unexpected_total - min_over_time(site_failovers_unexpected_total[1h])
              ) > 0
            )
            unless time() - max_over_time(site:unexpected_failover_timestamp_seconds[1h]) >= 3600
          )
          or (
            0
            * group by (namespace, env, environment, team, target_site) (
              label_join(
                (ha_active{service="site",scope="all",exported_service=""} and present_over_time(ha_active[89s])) == 1,
                "target_site", "", "holder"
              )
              and on (namespace, env, environment, team, target_site) site_info{role="standby"}
              and on (namespace, env, environment, team)
                ALERTS{alertname=~"SiteDown|SiteFailoverAwaited|SiteFailoverUnexpected"}
              and on (namespace, env, environment, team, job, instance) (
                (
                  time()
                  - (
                    (
                      ha_last_failover_timestamp_seconds{service="site",exported_service=""}
                      - on (namespace, env, environment, team, job, instance) group_left ()
                        max by (namespace, env, environment, team, job, instance) (
                          sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                        )
                    )
                    or ha_last_failover_timestamp_seconds{service="site",exported_service=""}
                  )
                ) < 3600
              )
              unless on (namespace, env, environment, team, target_site) label_join(
                ha_cause_info{cause="awaits_promotion",exported_service=""} and present_over_time(ha_cause_info[89s]),
                "target_site", "", "who"
              )
            )
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.target_site }}: {{ if gt $value 0.0 }}became the active site without a visible reason{{ else }}DNS has
            moved the users to this site, because the previous one failed{{ end }}
          description: >-
            Within the last hour the public name moved to this site, and no planned switchover was observed. If the previous
            site passed the DNS provider's check, the record was changed manually, or the provider gets other results than
            the exporter.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteFailoverUnexpected.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # What the exporters report that were there when the last one saw the service fail. An exporter that joins later was
      # blind, and would shorten the outage.
      - record: site:witnessed_outage_seconds
        expr: >-
          ha_open_outage_seconds{service="site",scope="all",exported_service=""}
          and present_over_time(ha_open_outage_seconds[89s])
          and (
            site:witnessed_outage_seconds
            or on (namespace, env, environment, team, service, scope) ha_open_outage_seconds{exported_service=""}
          )
          and on (namespace, env, environment, team, service, scope) (
            max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service="site",scope="all",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 0
          )

      - record: site:end_timestamp_seconds
        expr: >-
          (
            ha_last_outage_end_timestamp_seconds{service="site",scope="all",exported_service=""}
            - on (namespace, env, environment, team, job, instance) group_left ()
              max by (namespace, env, environment, team, job, instance) (
                sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
              )
          )
          or ha_last_outage_end_timestamp_seconds{service="site",scope="all",exported_service=""}

      # How long the last outage can have been: the lowest sum of an upper bound and the width of its range. An exporter that
      # was blind for a part of it has a wide range or no upper bound, and so limits nothing.
      - record: site:outage_limit_seconds
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            (
              2 * ha_last_outage_high_seconds{exported_service=""} - ha_last_outage_low_seconds{exported_service=""}
              or ha_last_outage_low_seconds{exported_service=""} + 1e9
            )
            and (
              (site:end_timestamp_seconds and present_over_time(site:end_timestamp_seconds[89s]))
              >= on (namespace, env, environment, team, service, scope) group_left ()
                max by (namespace, env, environment, team, service, scope) (
                  (site:end_timestamp_seconds and present_over_time(site:end_timestamp_seconds[89s]))
                  - ha_last_outage_low_seconds{exported_service=""}
                )
            )
          )

      # The highest lower bound within that limit. An exporter with a broken network path reports more. Thresholds:
      # site:event_window_seconds = 3600.
      - record: site:last_outage_low_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            ha_last_outage_low_seconds{exported_service=""}
            and time() - (site:end_timestamp_seconds and present_over_time(site:end_timestamp_seconds[89s])) < 3600
            unless (
              ha_last_outage_low_seconds{exported_service=""}
              > on (namespace, env, environment, team, service, scope) group_left () (
                site:outage_limit_seconds and present_over_time(site:outage_limit_seconds[89s])
              )
            )
          )

      # The end of the last outage, if that was within the objective. The rule waits until all exporters were scraped.
      - record: site:acceptable_outage_end_timestamp_seconds
        expr: >-
          (
            max by (namespace, env, environment, team, service, scope) (
              site:end_timestamp_seconds and present_over_time(site:end_timestamp_seconds[89s])
            )
            < time() - 90
          )
          and (
            (site:outage_limit_seconds and present_over_time(site:outage_limit_seconds[89s]))
            <= max by (namespace, env, environment, team, service, scope) (
              ha_rto_objective_seconds{service="site",scope="all",exported_service=""}
            )
          )

      # The last outage, unless it has proved to be within the objective. The exporter that proved this may restart or be
      # removed, and the remaining one may have been cut off from the service for longer.
      - record: site:reportable_outage_seconds
        expr: >-
          site:last_outage_low_seconds and present_over_time(site:last_outage_low_seconds[89s])
          unless (
            max by (namespace, env, environment, team, service, scope) (
              site:end_timestamp_seconds and present_over_time(site:end_timestamp_seconds[89s])
            )
            < max_over_time(site:acceptable_outage_end_timestamp_seconds[65m]) + 5
          )

      # When an outage ended that was too long, once all exporters were scraped. A later, shorter outage replaces it in the
      # exporters' series.
      - record: site:missed_outage_end_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            site:end_timestamp_seconds and present_over_time(site:end_timestamp_seconds[89s])
          )
          and (
            max by (namespace, env, environment, team, service, scope) (
              ha_rto_objective_seconds{service="site",scope="all",exported_service=""}
            )
            < (site:reportable_outage_seconds and present_over_time(site:reportable_outage_seconds[89s]))
            < site:reportable_outage_seconds offset 90s
          )

      # Thresholds: site:event_window_seconds = 3600.
      - alert: SiteRtoMissed
        expr: >-
          max by (namespace, env, environment, team, scope) (
            (
              min by (namespace, env, environment, team, service, scope) (
                site:witnessed_outage_seconds and present_over_time(site:witnessed_outage_seconds[89s])
              )
              > max by (namespace, env, environment, team, service, scope) (
                ha_rto_objective_seconds{service="site",scope="all",exported_service=""}
              )
            )
            or (
              (site:reportable_outage_seconds and present_over_time(site:reportable_outage_seconds[89s]))
              > max by (namespace, env, environment, team, service, scope) (
                ha_rto_objective_seconds{service="site",scope="all",exported_service=""}
              )
            )
            or (
              max_over_time(site:reportable_outage_seconds[1h])
              and time() - max_over_time(site:missed_outage_end_timestamp_seconds[1h]) < 3600
            )
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }} sites: some users were without the service for at least {{ $value | humanizeDuration }},
            longer than the objective
          description: >-
            An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective.
            ha_last_outage_seconds of service site_path shows how long the clients of each resolver were affected. If it is
            ongoing, follow SiteDown. This alert is for reporting.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteRtoMissed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: site-probe-tickets
    interval: 30s
    rules:
      # When the fault began, also if its alert is held back.
      - record: site:since_timestamp_seconds:site_dependency_down
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(0 * site:failing_checks + 1e9, "is_mark", "yes", "", "")
              or time() - last_over_time(site:since_timestamp_seconds:site_dependency_down[2m])
            ) >= 1e9
          )

      - alert: SiteDependencyDown
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(
            site:failing_checks and present_over_time(site:failing_checks[89s])
            unless on (namespace, env, environment, team, target_site) (
              ALERTS{alertname="SiteLinkDown",alertstate="firing"}
              unless on (namespace, env, environment, team, target_site) (
                ALERTS{alertname="SiteDependencyDown",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname="SiteDependencyDown",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
            )
            unless (
              (
                abs(
                  site:since_timestamp_seconds:site_dependency_down
                  - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                    (
                      (
                        time()
                        - last_over_time(ha_open_outage_seconds{service=~"postgres|postgres_rw",exported_service=""}[3m])
                      )
                      and on (namespace, env, environment, team, scope)
                        ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)",alertstate="firing"}
                    )
                    or (
                      time() - last_over_time(ha_open_outage_seconds{service=~"redis|redis_rw",exported_service=""}[3m])
                      and on (namespace, env, environment, team, scope)
                        ALERTS{alertname=~"Redis(NoMaster|WriteRouteDown)",alertstate="firing"}
                    )
                  )
                ) < 240
              )
              unless on (namespace, env, environment, team) (
                ALERTS{alertname="SiteDependencyDown",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname="SiteDependencyDown",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
            ), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"),
            "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ if ne $labels.target_site "none" }}{{ $labels.target_site }}: {{ end }}{{ $labels.check }} fails{{ if gt
            $value 0.0 }} {{ $value | humanizePercentage }} of the time{{ end }}{{ if $labels.dependency }}, {{
            $labels.dependency }} is down{{ else }}{{ with printf
            "site_check_cause_info{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.target_site
            $labels.check $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team
            | query }}: {{ first . | label "is" }}{{ with first . | label "address" }} ({{ . }}){{ end }}{{ end }}{{ end }}{{
            with printf "group by (instance)
            (site_check_up{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q} == 0 and on ()
            site_check_up{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q} == 1)" $labels.target_site
            $labels.check $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team
            $labels.target_site $labels.check $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment
            $labels.exporter_team | query | sortByLabel "instance" }}; seen by {{ first . | label "instance" }}{{ end }}
          description: A check, or a dependency that it reports, fails. site_check_failure_info shows the reason.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteDependencyDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The thresholds for outages do not hold back single failures between successes. The exporter reports no share below a
      # twentieth, so the last part serves a threshold that is lower. Thresholds: site:fails_often_ratio = 0.025,
      # site:failure_ratio = 0.05.
      - alert: SiteCheckFailsOften
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(
            (
              (
                max by (namespace, env, environment, team, target_site, check, check_namespace, check_env, check_environment, check_team) (
                  label_replace(
                    label_replace(
                      max by (namespace, env, environment, team, scope, check_namespace, check_env, check_environment, check_team) (
                        min by (namespace, env, environment, team, service, scope, check_namespace, check_env, check_environment, check_team) (
                          (
                            (
                              ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                              * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                                topk by (namespace, env, environment, team, job, instance, scope) (1, site_target_info)
                            )
                            or on (namespace, env, environment, team, job, instance, scope)
                              ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                          )
                          and ignoring (fingerprint, check_namespace, check_env, check_environment, check_team)
                            present_over_time(ha_downtime_ratio[89s])
                          and on (namespace, env, environment, team, job, instance, service, scope)
                            ha_cause_level_info{cause_alert="SiteCheckFailsOften",exported_service=""}
                        )
                        and on (namespace, env, environment, team, scope) (
                          (
                            (
                              (site:failing_again and present_over_time(site:failing_again[89s])) > 0.025
                              or label_join(
                                ALERTS{alertname="SiteCheckFailsOften",alertstate="pending",labels_from=""}
                                or label_join(label_join(label_join(label_join(
                                  ALERTS{alertname="SiteCheckFailsOften",alertstate="pending",labels_from="check"},
                                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                                ),
                                "scope", "/", "target_site", "check"
                              )
                            )
                            and on (namespace, env, environment, team, scope) (
                              (site:lowest_downtime and present_over_time(site:lowest_downtime[89s])) > 0.05
                              or label_replace(
                                min by (namespace, env, environment, team, scope) (
                                  label_join(
                                    max by (namespace, env, environment, team, target_site, check) (
                                      min by (namespace, env, environment, team, target_site, check, fingerprint) (
                                        (
                                          (
                                            site_check_failure_low_ratio
                                            * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                                              topk by (namespace, env, environment, team, job, instance, target_site, check) (
                                                1,
                                                site_target_info
                                              )
                                          )
                                          or on (namespace, env, environment, team, job, instance, target_site, check)
                                            site_check_failure_low_ratio
                                        )
                                        and ignoring (fingerprint) present_over_time(site_check_failure_low_ratio[89s])
                                      )
                                    ),
                                    "scope", "/", "target_site", "check"
                                  )
                                ) > 0.05,
                                "service", "site_check", "", ""
                              )
                            )
                          )
                          or label_join(
                            ALERTS{alertname="SiteCheckFailsOften",alertstate="firing",labels_from=""}
                            or label_join(label_join(label_join(label_join(
                              ALERTS{alertname="SiteCheckFailsOften",alertstate="firing",labels_from="check"},
                              "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                              "environment", "", "exporter_environment"), "team", "", "exporter_team"
                            ),
                            "scope", "/", "target_site", "check"
                          )
                        )
                      ),
                      "target_site", "$1", "scope", "([^/]+)/(.+)"
                    ),
                    "check", "$2", "scope", "([^/]+)/(.+)"
                  )
                )
                unless on (namespace, env, environment, team, target_site) site:not_serving
              )
              or (
                (
                  max by (namespace, env, environment, team, target_site, check, check_namespace, check_env, check_environment, check_team) (
                    min by (namespace, env, environment, team, target_site, check, fingerprint, check_namespace, check_env, check_environment, check_team) (
                      (
                        (
                          site_check_failure_low_ratio{check!~"public|provider"}
                          * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                            topk by (namespace, env, environment, team, job, instance, target_site, check) (
                              1,
                              site_target_info
                            )
                        )
                        or on (namespace, env, environment, team, job, instance, target_site, check)
                          site_check_failure_low_ratio{check!~"public|provider"}
                      )
                      and ignoring (fingerprint, check_namespace, check_env, check_environment, check_team)
                        present_over_time(site_check_failure_low_ratio[89s])
                    )
                  ) > 0.05
                  <= 1 / 20
                )
                unless on (namespace, env, environment, team, target_site) site:not_serving
              )
            )
            unless on (namespace, env, environment, team, target_site, check) (
              (
                ALERTS{alertname=~"SiteDependencyDown|SiteCheckDown",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname=~"SiteDependencyDown|SiteCheckDown",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
              unless on (namespace, env, environment, team, target_site, check) (
                ALERTS{alertname="SiteCheckFailsOften",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname="SiteCheckFailsOften",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
            )
            unless on (namespace, env, environment, team, target_site) (
              ALERTS{alertname=~"SiteRequestsFail|SiteAddressDown",alertstate="firing"}
              unless on (namespace, env, environment, team, target_site) (
                ALERTS{alertname="SiteCheckFailsOften",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname="SiteCheckFailsOften",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
            ), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"),
            "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ if ne $labels.target_site "none" }}{{ $labels.target_site }}: {{ end }}{{ $labels.check }} fails {{ $value |
            humanizePercentage }} of the time{{ with printf
            "site_check_cause_info{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.target_site
            $labels.check $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team
            | query }}: {{ first . | label "is" }}{{ with first . | label "address" }} ({{ . }}){{ end }}{{ end }}
          description: >-
            The check fails repeatedly while other attempts pass. One server of a pool may be broken, or a limit may have
            been reached. site_check_failures_total shows the reasons.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteCheckFailsOften.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Each exporter watches the tunnels of its own host. An idle one is known to be down only after minutes, so its fault
      # dates from the last handshake. Thresholds: site:fails_often_ratio = 0.025, site:failure_ratio = 0.05.
      - alert: SiteVpnDown
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(
            (
              max by (namespace, env, environment, team, peer, check_namespace, check_env, check_environment, check_team) (
                label_replace(
                  max by (namespace, env, environment, team, scope, check_namespace, check_env, check_environment, check_team) (
                    min by (namespace, env, environment, team, service, scope, check_namespace, check_env, check_environment, check_team) (
                      (
                        (
                          ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                          * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                            topk by (namespace, env, environment, team, job, instance, scope) (1, site_target_info)
                        )
                        or on (namespace, env, environment, team, job, instance, scope)
                          ha_downtime_ratio{service=~"site|site_path|site_check",exported_service=""}
                      )
                      and ignoring (fingerprint, check_namespace, check_env, check_environment, check_team)
                        present_over_time(ha_downtime_ratio[89s])
                      and on (namespace, env, environment, team, job, instance, service, scope)
                        ha_cause_level_info{cause_alert="SiteVpnDown",exported_service=""}
                    )
                    and on (namespace, env, environment, team, scope) (
                      (
                        (
                          (site:failing_again and present_over_time(site:failing_again[89s])) > 0.025
                          or label_replace(
                            ALERTS{alertname="SiteVpnDown",alertstate="pending",labels_from=""}
                            or label_join(label_join(label_join(label_join(
                              ALERTS{alertname="SiteVpnDown",alertstate="pending",labels_from="check"},
                              "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                              "environment", "", "exporter_environment"), "team", "", "exporter_team"
                            ),
                            "scope", "tunnel to $1", "peer", "(.+)"
                          )
                        )
                        and on (namespace, env, environment, team, scope) (
                          (site:lowest_downtime and present_over_time(site:lowest_downtime[89s])) > 0.05
                        )
                      )
                      or label_replace(
                        ALERTS{alertname="SiteVpnDown",alertstate="firing",labels_from=""}
                        or label_join(label_join(label_join(label_join(
                          ALERTS{alertname="SiteVpnDown",alertstate="firing",labels_from="check"},
                          "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                          "environment", "", "exporter_environment"), "team", "", "exporter_team"
                        ),
                        "scope", "tunnel to $1", "peer", "(.+)"
                      )
                    )
                  ),
                  "peer", "$1", "scope", "tunnel to (.+)"
                )
              )
              or (
                min by (namespace, env, environment, team, peer, check_namespace, check_env, check_environment, check_team) (
                  (
                    label_replace(site_wireguard_up, "scope", "tunnel to $1", "peer", "(.+)")
                    * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                      topk by (namespace, env, environment, team, job, instance, scope) (1, site_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, scope)
                    label_replace(site_wireguard_up, "scope", "tunnel to $1", "peer", "(.+)")
                ) == 0
              )
            )
            unless on (namespace, env, environment, team, peer) (
              (
                abs(
                  time()
                  - (
                    time()
                    - min by (namespace, env, environment, team, peer) (
                      (
                        site_wireguard_handshake_timestamp_seconds
                        - on (namespace, env, environment, team, job, instance) group_left ()
                          max by (namespace, env, environment, team, job, instance) (
                            sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
                          )
                      )
                      or site_wireguard_handshake_timestamp_seconds
                    )
                  )
                  - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                    (
                      min_over_time(ALERTS_FOR_STATE{alertname=~"SiteLost|SiteLinkDown"}[10m])
                      and ignoring (alertstate) ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
                    ) - 60
                  )
                ) < 240
              )
              unless on (namespace, env, environment, team, peer) (
                ALERTS{alertname="SiteVpnDown",alertstate="firing",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{alertname="SiteVpnDown",alertstate="firing",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                )
              )
            ), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"),
            "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 90s
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: >-
            {{ $labels.peer }}: the VPN tunnel to this peer is down{{ if gt $value 0.0 }} {{ $value | humanizePercentage }}
            of the time{{ end }}{{ if printf
            "ha_cause_info{cause='tunnel_mtu',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.peer $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team |
            query }} for large packets, while small ones pass: check its MTU{{ end }}
          description: >-
            The tunnel does not carry all traffic. Replication and monitoring between the sites stall or stop, and the
            standby falls behind.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteVpnDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: SiteReloadFailed
        expr: >-
          max by (namespace, env, environment, team, job, instance) (sentinel_exporter_config_last_reload_successful) == 0
          and on (namespace, env, environment, team, job, instance) site_down_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter rejected its new configuration"
          description: The exporter keeps running with the old configuration. Its log names file, line and key.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteReloadFailed.md{{ end }}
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
          and on (namespace, env, environment, team, job, instance) site_down_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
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
          and on (namespace, env, environment, team, job, instance) site_down_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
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

  - name: site-probe-slow
    interval: 1m
    rules:
      # Resolvers that time out or respond with an error. Their clients fall back to another one. Each resolver has a series
      # that shows whether its clients are served.
      - alert: SiteResolverDown
        expr: >-
          (
            max by (namespace, env, environment, team, scope) (
              label_join(
                ha_cause_info{service="site",scope="all",cause=~"resolver_silent|name_error",exported_service=""}
                and present_over_time(ha_cause_info[89s]),
                "scope", "", "who"
              )
            )
            and (
              max by (namespace, env, environment, team, scope) (
                ha_service_up{service="site_path",exported_service=""} and present_over_time(ha_service_up[89s])
              ) == 0
            )
            and on (namespace, env, environment, team) (
              max by (namespace, env, environment, team, scope) (
                ha_service_up{service="site_path",exported_service=""} and present_over_time(ha_service_up[89s])
              ) == 1
            )
          )
          or max by (namespace, env, environment, team, scope) (
            label_replace(
              ha_cause_info{cause="name_server_fails",exported_service=""} and present_over_time(ha_cause_info[89s]),
              "scope", "$1", "who", "(.+)"
            )
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: this resolver {{ with printf
            "ha_cause_info{service='site',scope='all',who=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query }}{{ first . | label "is"
            }}{{ else }}is down{{ end }}, and others serve their clients
          description: >-
            Clients with a second resolver wait slightly longer for each name. Clients with only this one cannot reach the
            service. If it is a Pi-hole, pihole-exporter shows the reason.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteResolverDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A site needs the cause, because only the exporter knows how much a distant site may exceed the objective. A check
      # counts if it is slow for every exporter for which it passes. Its value is 0.
      - record: site:slow_response_seconds
        expr: >-
          (
            (
              min by (namespace, env, environment, team, target_site) (
                site_check_duration_seconds{check="public"} and present_over_time(site_check_duration_seconds[89s])
              )
              > on (namespace, env, environment, team) group_left ()
                max by (namespace, env, environment, team) (site_slow_objective_seconds)
            )
            and on (namespace, env, environment, team, target_site) label_replace(
              ha_cause_info{service="site",cause="slow",exported_service=""},
              "target_site", "$1", "scope", "(.+)"
            )
          )
          or (
            0
            *
              group by (namespace, env, environment, team, target_site, check, check_namespace, check_env, check_environment, check_team) (
                (
                  (
                    site_check_cause_info{cause="slow"}
                    * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                      topk by (namespace, env, environment, team, job, instance, target_site, check) (1, site_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, target_site, check)
                    site_check_cause_info{cause="slow"}
                )
                and ignoring (fingerprint, check_namespace, check_env, check_environment, check_team)
                  present_over_time(site_check_cause_info[89s])
                unless on (namespace, env, environment, team, target_site, check, fingerprint) (
                  (
                    (
                      (
                        site_check_up
                        * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                          topk by (namespace, env, environment, team, job, instance, target_site, check) (
                            1,
                            site_target_info
                          )
                      )
                      or on (namespace, env, environment, team, job, instance, target_site, check) site_check_up
                    ) == 1
                  )
                  unless on (namespace, env, environment, team, job, instance, target_site, check)
                    site_check_cause_info{cause="slow"}
                )
              )
          )

      # A slow server responds in time now and then, which does not end the alert.
      - alert: SiteSlow
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(
            (
              site:slow_response_seconds
              or (
                last_over_time(site:slow_response_seconds[4m])
                and on (namespace, env, environment, team, target_site, check) (
                  ALERTS{alertname="SiteSlow",alertstate="firing",labels_from=""}
                  or label_join(label_join(label_join(label_join(
                    ALERTS{alertname="SiteSlow",alertstate="firing",labels_from="check"},
                    "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                    "environment", "", "exporter_environment"), "team", "", "exporter_team"
                  )
                )
              )
            )
            unless on (namespace, env, environment, team, target_site) site:not_serving,
            "exporter_namespace", "", "namespace"), "exporter_env", "", "env"), "exporter_environment", "", "environment"),
            "exporter_team", "", "team"), "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ if ne $labels.target_site "none" }}{{ $labels.target_site }}: {{ end }}{{ if $labels.check }}{{ $labels.check
            }} is slow{{ with printf
            "site_check_cause_info{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.target_site
            $labels.check $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team
            | query }}: {{ first . | label "is" }}{{ with first . | label "address" }} ({{ . }}){{ end }}{{ end }}{{ else
            }}users wait {{ $value | humanizeDuration }} for a response{{ end }}
          description: >-
            The server still responds, but so slowly that requests may soon time out. site_check_phase_seconds shows which
            phase takes the time.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteSlow.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When each certificate that is overdue for renewal expires.
      - record: site:overdue_certificates
        expr: >-
          min by (namespace, env, environment, team, target_site, check, check_namespace, check_env, check_environment, check_team) (
            (
              (
                site_certificate_chain_expiry_timestamp_seconds
                * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                  topk by (namespace, env, environment, team, job, instance, target_site, check) (1, site_target_info)
              )
              or on (namespace, env, environment, team, job, instance, target_site, check)
                site_certificate_chain_expiry_timestamp_seconds
            )
            and on (namespace, env, environment, team, job, instance, target_site, check) (
              site_certificate_warning_timestamp_seconds < time()
            )
          )

      - alert: SiteCertificateExpiring
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(
            min by (namespace, env, environment, team, target_site, check_namespace, check_env, check_environment, check_team) (
              site:overdue_certificates
            )
            - time(), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"),
            "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ if ne $labels.target_site "none" }}{{ $labels.target_site }}: {{ end }}{{ if lt $value 0.0 }}a certificate has
            expired{{ else }}a certificate expires in {{ $value | humanizeDuration }}{{ end }}{{ range $i, $one := printf
            "site:overdue_certificates{target_site=%q,check_namespace=%q,check_env=%q,check_environment=%q,check_team=%q,namespace=%q,env=%q,environment=%q,team=%q}"
            $labels.target_site $labels.check_namespace $labels.check_env $labels.check_environment $labels.check_team
            $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team | query |
            sortByLabel "check" }}{{ if lt $i 3 }}{{ if $i }},{{ else }}; checks:{{ end }} {{ $one.Labels.check }}{{ else if
            eq $i 3 }}, others{{ end }}{{ end }}
          description: >-
            A certificate that was seen in the last ten minutes, or another one in its chain, is overdue for renewal. It may
            be on only one address or one server of a pool. On a standby site, renewal often fails because the name does not
            point there.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteCertificateExpiring.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - record: site:record:fresh
        expr: >-
          max by (namespace, env, environment, team, target_site) (
            site_dns_active{target_site!~"mixed|foreign|none"} == 1
            and on (namespace, env, environment, team, job, instance, resolver) site_resolver_info{role="authoritative"}
          )

      - alert: SiteResolverStale
        expr: >-
          (
            max by (namespace, env, environment, team, resolver, target_site) (
              site_dns_active{target_site!~"mixed|foreign|none"} == 1
              and on (namespace, env, environment, team, job, instance, resolver) site_resolver_info{role="clients"}
            )
            unless on (namespace, env, environment, team, target_site) site:record:fresh
            and on (namespace, env, environment, team) site:record:fresh
          )
          or (
            max by (namespace, env, environment, team, resolver, target_site) (site_dns_active == 1)
            and on (namespace, env, environment, team, resolver) label_replace(
              ha_cause_info{cause="name_server_disagrees",exported_service=""} and present_over_time(ha_cause_info[89s]),
              "resolver", "$1", "who", "(.+)"
            )
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: "{{ $labels.resolver }}: still sends its clients to {{ $labels.target_site }}"
          description: >-
            The record points to another site, and the resolver's cache should have expired. The resolver caches responses
            for longer than their TTL, or has its own entry for the name.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteResolverStale.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When the fault began, also if its alert is held back.
      - record: site:since_timestamp_seconds:site_anchor_down
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                0 * max by (namespace, env, environment, team, anchor) (site_condition{condition="SiteAnchorDown"}) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(site:since_timestamp_seconds:site_anchor_down[2m])
            ) >= 1e9
          )

      # Each exporter needs its own anchors, so no other one overrules it.
      - alert: SiteAnchorDown
        expr: >-
          max by (namespace, env, environment, team, anchor) (site_condition{condition="SiteAnchorDown"})
          unless (
            (
              abs(
                site:since_timestamp_seconds:site_anchor_down
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  (
                    min_over_time(ALERTS_FOR_STATE{alertname=~"SiteLost|SiteLinkDown"}[10m])
                    and ignoring (alertstate) ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
                  ) - 60
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="SiteAnchorDown",alertstate="firing"}
          )
        for: 1h
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: "{{ $labels.anchor }}: this reference address has not responded for an hour"
          description: >-
            The exporter uses reference addresses (anchors) to distinguish a site outage from a failure of its own network.
            With one fewer, that distinction is less reliable. Configure an address that always responds.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteAnchorDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An inconclusive check never fails, so it needs an alert of its own. With one site, no provider has to act.
      - alert: SiteCheckUnknown
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(
            max by (namespace, env, environment, team, target_site, check, reason, check_namespace, check_env, check_environment, check_team) (
              (
                (
                  site_check_failure_info{check!="public"}
                  * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint, check_namespace, check_env, check_environment, check_team)
                    topk by (namespace, env, environment, team, job, instance, target_site, check) (1, site_target_info)
                )
                or on (namespace, env, environment, team, job, instance, target_site, check)
                  site_check_failure_info{check!="public"}
              )
              and ignoring (fingerprint, check_namespace, check_env, check_environment, check_team)
                present_over_time(site_check_failure_info[89s])
              unless on (namespace, env, environment, team, target_site, check, fingerprint) (
                (
                  site_check_up
                  * on (namespace, env, environment, team, job, instance, target_site, check) group_left (fingerprint)
                    topk by (namespace, env, environment, team, job, instance, target_site, check) (1, site_target_info)
                )
                or on (namespace, env, environment, team, job, instance, target_site, check) site_check_up
              )
            )
            unless on (namespace, env, environment, team, target_site, check) (
              site_check_failure_info{check="provider"}
              unless on (namespace, env, environment, team) site_info{role="standby"}
            ), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"),
            "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 1h
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: site
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ if ne $labels.target_site "none" }}{{ $labels.target_site }}: {{ end }}the result of check {{ $labels.check }}
            is unknown ({{ $labels.reason }}){{ with printf
            "site_check_cause_info{target_site=%q,check=%q,namespace=%q,env=%q,environment=%q,team=%q}" $labels.target_site
            $labels.check $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team
            | query }}: {{ first . | label "is" }}{{ with first . | label "address" }} ({{ . }}){{ end }}{{ end }}
          description: >-
            The response is inconclusive: the server rejects the exporter, does not report the state of a dependency, or its
            name cannot be resolved. A failure of this check would raise no alert.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteCheckUnknown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: SiteVpnUnwatched
        expr: >-
          max by (namespace, env, environment, team, job, instance) (
            site_wireguard_source_up and present_over_time(site_wireguard_source_up[89s])
          ) == 0
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the state of its VPN tunnels is no longer updated"
          description: >-
            The exporter reads the state from a file, which is outdated or unreadable. A tunnel without a check of its own
            may be down unnoticed. Check sentinel-wireguard.timer on that host.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteVpnUnwatched.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # One of several exporters is down. If all are, SiteNoExporter fires instead. In another job, an exporter is recognised
      # by its series of the last day.
      - alert: SiteExporterDown
        expr: >-
          (
            (
              max by (namespace, env, environment, team, job, instance) (up{job="site-probe"}) == 0
              and on (namespace, env, environment, team, job) up{job="site-probe"} == 1
            )
            or (
              (
                max by (namespace, env, environment, team, job, instance) (
                  up
                  and on (namespace, env, environment, team, job, instance) last_over_time(site_down_objective_seconds[1d])
                ) == 0
              )
              and on (namespace, env, environment, team) site_down_objective_seconds
            )
          )
          unless site:exporters_out_of_reach
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter does not respond"
          description: Another exporter still monitors the service, but only from its own location.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteExporterDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An alert that begins to wait again and again may never fire, so it does not count.
      - record: site:active_alerts
        expr: >-
          group by (namespace, env, environment, team, scope, cause_alert, alertstate, severity) (
            label_join(
              label_replace(
                (
                  (
                    ALERTS{component="site",alertname!="SiteNeedsAttention",labels_from=""}
                    or label_join(label_join(label_join(label_join(
                      ALERTS{component="site",alertname!="SiteNeedsAttention",labels_from="check"},
                      "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                      "environment", "", "exporter_environment"), "team", "", "exporter_team"
                    )
                  )
                  unless ignoring (alertstate) (
                    (
                      changes(ALERTS_FOR_STATE{component="site",alertname!="SiteNeedsAttention",labels_from=""}[8m])
                      or label_join(label_join(label_join(label_join(
                        changes(ALERTS_FOR_STATE{component="site",alertname!="SiteNeedsAttention",labels_from="check"}[8m]),
                        "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                        "environment", "", "exporter_environment"), "team", "", "exporter_team"
                      )
                    ) > 0
                  )
                )
                or (
                  ALERTS{component="site",alertname!="SiteNeedsAttention",alertstate="firing",labels_from=""}
                  or label_join(label_join(label_join(label_join(
                    ALERTS{component="site",alertname!="SiteNeedsAttention",alertstate="firing",labels_from="check"},
                    "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                    "environment", "", "exporter_environment"), "team", "", "exporter_team"
                  )
                ),
                "scope", "$1", "target_site", "(.+)"
              ),
              "cause_alert", "", "alertname"
            )
          )

      # When the fault began, also if its alert is held back.
      - record: site:cause_since_timestamp_seconds
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * group by (namespace, env, environment, team, scope, cause_alert) (
                    ha_cause_level_info{service=~"site|site_path|site_check",cause_level!="note",exported_service=""}
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(site:cause_since_timestamp_seconds[2m])
            ) >= 1e9
          )

      # A service that alternates between faults always has one, but each ends before its own alert fires. Any other fault
      # counts if neither its own alert is on its way, nor another one of its service fires. An outage within its objective
      # is no fault yet, nor is a blind exporter beside one that sees the service. A fault that began together with a page on
      # a whole site or exporter belongs to that page.
      - alert: SiteNeedsAttention
        expr: >-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(label_join(label_join(label_join(label_join(label_replace(
            group by (namespace, env, environment, team, scope) (
              ha_cause_level_info{cause_alert="SiteNeedsAttention",exported_service=""}
              and present_over_time(ha_cause_level_info[89s])
            )
            or (
              group by (namespace, env, environment, team, scope) (
                last_over_time(ha_cause_level_info{service=~"site|site_path",cause_level!="note",exported_service=""}[8m])
                unless on (namespace, env, environment, team, scope, cause_alert) (
                  (
                    ha_cause_level_info{service=~"site|site_path",cause_level!="note",exported_service=""}
                    and present_over_time(ha_cause_level_info[89s])
                  )
                  or label_join(
                    label_replace(
                      ALERTS{component="site",alertstate="firing",alertname!="SiteNeedsAttention",labels_from=""}
                      or label_join(label_join(label_join(label_join(
                        ALERTS{component="site",alertstate="firing",alertname!="SiteNeedsAttention",labels_from="check"},
                        "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                        "environment", "", "exporter_environment"), "team", "", "exporter_team"
                      ),
                      "scope", "$1", "target_site", "(.+)"
                    ),
                    "cause_alert", "", "alertname"
                  )
                )
              )
              and on (namespace, env, environment, team, scope) (
                ha_cause_level_info{service=~"site|site_path",cause_level!="note",exported_service=""}
                and present_over_time(ha_cause_level_info[89s])
                unless on (namespace, env, environment, team, scope, cause_alert) label_join(
                  label_replace(
                    ALERTS{component="site",alertstate="firing",alertname!="SiteNeedsAttention",labels_from=""}
                    or label_join(label_join(label_join(label_join(
                      ALERTS{component="site",alertstate="firing",alertname!="SiteNeedsAttention",labels_from="check"},
                      "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                      "environment", "", "exporter_environment"), "team", "", "exporter_team"
                    ),
                    "scope", "$1", "target_site", "(.+)"
                  ),
                  "cause_alert", "", "alertname"
                )
              )
              unless on (namespace, env, environment, team, scope) label_replace(
                ALERTS{component="site",alertstate="firing",severity="critical",labels_from=""}
                or label_join(label_join(label_join(label_join(
                  ALERTS{component="site",alertstate="firing",severity="critical",labels_from="check"},
                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                ),
                "scope", "$1", "target_site", "(.+)"
              )
            )
            or (
              group by (namespace, env, environment, team, scope, check_namespace, check_env, check_environment, check_team) (
                label_replace(
                  label_join(
                    ha_cause_level_info{service=~"site|site_path|site_check",cause_level!="note",cause_alert!~"SiteNeedsAttention",exported_service=""}
                    and present_over_time(ha_cause_level_info[89s])
                    unless (
                      (
                        ha_cause_level_info{service="site_check",exported_service=""}
                        and on (namespace, env, environment, team, scope) label_join(
                          ALERTS{component="site",check!="",labels_from=""}
                          or label_join(label_join(label_join(label_join(
                            ALERTS{component="site",check!="",labels_from="check"}, "namespace", "", "exporter_namespace"),
                            "env", "", "exporter_env"), "environment", "", "exporter_environment"),
                            "team", "", "exporter_team"
                          ),
                          "scope", "/", "target_site", "check"
                        )
                      )
                      or (
                        ha_cause_level_info{service="site_check",cause_alert=~"SiteCheckUnknown|SiteNobodyLooking",exported_service=""}
                        and on (namespace, env, environment, team, job, instance) (
                          site_check_cause_info
                          unless on (namespace, env, environment, team, job, instance, target_site, check) site_check_up
                          and on (namespace, env, environment, team, target_site, check) site_check_up
                        )
                      )
                    )
                    unless on (namespace, env, environment, team, cause_alert) site:active_alerts
                    unless on (namespace, env, environment, team, scope, cause_alert) (
                      site:active_alerts
                      or (
                        abs(
                          site:cause_since_timestamp_seconds
                          - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                            (
                              min_over_time(
                                ALERTS_FOR_STATE{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown|SiteRequestsFail|SiteAddressDown|Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)|Redis(NoMaster|WriteRouteDown)|PostgresOftenDown|RedisOftenDown"}[30m]
                              )
                              and ignoring (alertstate)
                                ALERTS{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown|SiteRequestsFail|SiteAddressDown|Postgres(NoLeader|PromoteByHand|WriteRouteDown|WriteRouteReadOnly)|Redis(NoMaster|WriteRouteDown)|PostgresOftenDown|RedisOftenDown",alertstate="firing"}
                            )
                            or (
                              (
                                min_over_time(
                                  ALERTS_FOR_STATE{component="site",severity="critical",target_site="",labels_from=""}[30m]
                                )
                                or label_join(label_join(label_join(label_join(
                                  min_over_time(
                                    ALERTS_FOR_STATE{component="site",severity="critical",target_site="",labels_from="check"}[30m]
                                  ), "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                                )
                              )
                              and ignoring (alertstate) (
                                ALERTS{component="site",severity="critical",target_site="",alertstate="firing",labels_from=""}
                                or label_join(label_join(label_join(label_join(
                                  ALERTS{component="site",severity="critical",target_site="",alertstate="firing",labels_from="check"},
                                  "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                                  "environment", "", "exporter_environment"), "team", "", "exporter_team"
                                )
                              )
                            )
                          )
                        ) < 240
                      )
                      or (
                        ha_cause_level_info{service=~"site|site_path|site_check",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                        and on (namespace, env, environment, team, scope) (
                          ha_service_up{service=~"site|site_path|site_check",exported_service=""}
                          unless on (namespace, env, environment, team, job, instance, scope)
                            ha_cause_level_info{service=~"site|site_path|site_check",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                        )
                      )
                    ),
                    "subject", "", "who"
                  ),
                  "subject", "$1$2", "scope", "none/(.+)|(.+/.+)"
                )
                * on (namespace, env, environment, team, job, instance, subject) group_left (check_namespace, check_env, check_environment, check_team)
                  topk by (namespace, env, environment, team, job, instance, subject) (
                    1,
                    label_replace(
                      label_join(site_target_info{check!=""}, "subject", "", "who"),
                      "subject", "$1$2", "scope", "none/(.+)|(.+/.+)"
                    )
                    or on (namespace, env, environment, team, job, instance, subject) label_replace(
                      label_join(ha_cause_level_info{exported_service=""}, "subject", "", "who"),
                      "subject", "$1$2", "scope", "none/(.+)|(.+/.+)"
                    )
                  )
              )
              unless on (namespace, env, environment, team, scope) (
                (
                  ha_open_outage_seconds{service=~"site|site_path|site_check",exported_service=""}
                  < ha_rto_objective_seconds{exported_service=""}
                )
                or (
                  site:active_alerts{alertstate="firing",severity!="info",cause_alert!~".+(Failover|FailoverAborted|FailoverUnexpected|RtoMissed|SplitBrainOver|LeaderCrashing|NodeRestarting)"}
                  unless on (namespace, env, environment, team, scope) label_replace(
                    ALERTS{alertname="SiteNeedsAttention",alertstate="firing",labels_from=""}
                    or label_join(label_join(label_join(label_join(
                      ALERTS{alertname="SiteNeedsAttention",alertstate="firing",labels_from="check"},
                      "namespace", "", "exporter_namespace"), "env", "", "exporter_env"),
                      "environment", "", "exporter_environment"), "team", "", "exporter_team"
                    ),
                    "scope", "$1", "target_site", "(.+)"
                  )
                )
              )
            ), "target_site", "$1", "scope", "(.+)"), "exporter_namespace", "", "namespace"), "exporter_env", "", "env"),
            "exporter_environment", "", "environment"), "exporter_team", "", "team"),
            "namespace", "$1", "check_namespace", "(.+)"), "env", "$1", "check_env", "(.+)"),
            "environment", "$1", "check_environment", "(.+)"), "team", "$1", "check_team", "(.+)"),
            "labels_from", "", "check_namespace", "check_env", "check_environment", "check_team"),
            "labels_from", "check", "labels_from", ".+"
          )
        for: 10m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: needs attention{{ with printf "group by (cause, who, is)
            (last_over_time(ha_cause_level_info{service=~'site|site_path|site_check',cause_level!='note',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}[8m]))"
            $labels.scope $labels.exporter_namespace $labels.exporter_env $labels.exporter_environment $labels.exporter_team
            | query | sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end
            }}{{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            A fault that no other alert reports persists, or several faults alternate. The status page lists them, and says
            what to do.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/SiteNeedsAttention.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The remaining time is that at the last handshake, so a connection that outlives a renewal raises no alert.
      # Thresholds: site:certificate_warning_seconds = 1209600, site:certificate_warning_ratio = 0.16.
      - alert: ServerCertificateExpiring
        expr: >-
          min by (namespace, env, environment, team, tls_server) (
            sentinel_exporter_certificate_remaining_seconds < 1209600
            and sentinel_exporter_certificate_remaining_seconds < sentinel_exporter_certificate_validity_seconds * 0.16
            and on (namespace, env, environment, team, job, instance) site_down_objective_seconds
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: site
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
            ha_look_interval_seconds{exported_service=~"site|site_path"}
            or ha_look_interval_seconds{service=~"site|site_path",exported_scope!="",exported_service=""}
            or site_info{exported_target_site!=""}
            or site_info{exported_role!=""}
            or site_dns_active{exported_record!=""}
            or site_dns_active{exported_resolver!=""}
            or site_check_up{exported_check!=""}
            or site_check_failure_info{exported_reason!=""}
            or site_dependency_up{exported_dependency!=""}
            or site_address_up{exported_address!=""}
            or site_anchor_up{exported_anchor!=""}
            or site_condition{exported_condition!=""}
            or site_wireguard_up{exported_peer!=""}
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: site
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

      # An environment has one public name. Exporters that query different names watch different services.
      - alert: ServiceNameConflict
        expr: >-
          (
            count by (namespace, env, environment, team) (group without (record, resolver, target_site) (site_dns_active))
            > max by (namespace, env, environment, team) (
              count by (namespace, env, environment, team, record) (group without (resolver, target_site) (site_dns_active))
            )
          )
          or (
            count by (namespace, env, environment, team) (
              group by (namespace, env, environment, team, fingerprint) (site_target_info{scope="all"})
            ) > 1
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: site
          site: all
        annotations:
          summary: "public service: exporters use this name for different servers"
          description: >-
            The rules treat exporters with the same name as observers of one service, so a healthy service hides an outage of
            the other one. Give the targets different values of a kept label, such as `env`, or give the services different
            names.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/ServiceNameConflict.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServiceNameConflict.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  # These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
  # corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.
  - name: site-probe-renamed-labels
    interval: 5s
    rules:
      - record: ha_active
        expr: >-
          max without (exported_service) (
            label_join(
              ha_active{exported_service=~"site|site_path"} and present_over_time(ha_active{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_info{exported_service=~"site|site_path"}
              and present_over_time(ha_cause_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_level_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_level_info{exported_service=~"site|site_path"}
              and present_over_time(ha_cause_level_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_downtime_ratio
        expr: >-
          max without (exported_service) (
            label_join(
              ha_downtime_ratio{exported_service=~"site|site_path"}
              and present_over_time(ha_downtime_ratio{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_holder_info
        expr: >-
          max without (exported_service) (
            label_join(ha_holder_info{exported_service=~"site|site_path"}, "service", "", "exported_service")
          )

      - record: ha_last_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_outage_seconds{exported_service=~"site|site_path"}, "service", "", "exported_service")
          )

      - record: ha_open_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_open_outage_seconds{exported_service=~"site|site_path"}
              and present_over_time(ha_open_outage_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_open_outage_start_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_open_outage_start_timestamp_seconds{exported_service=~"site|site_path"},
              "service", "", "exported_service"
            )
          )

      - record: ha_recent_outages
        expr: >-
          max without (exported_service) (
            label_join(ha_recent_outages{exported_service=~"site|site_path"}, "service", "", "exported_service")
          )

      - record: ha_rto_objective_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_rto_objective_seconds{exported_service=~"site|site_path"}, "service", "", "exported_service")
          )

      - record: ha_service_up
        expr: >-
          max without (exported_service) (
            label_join(
              ha_service_up{exported_service=~"site|site_path"}
              and present_over_time(ha_service_up{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_since_last_failure_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_since_last_failure_seconds{exported_service=~"site|site_path"}, "service", "", "exported_service")
          )

  # These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
  # corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.
  - name: site-probe-renamed-labels-normal
    interval: 15s
    rules:
      - record: ha_failovers_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_failovers_total{exported_service=~"site|site_path"}
              and present_over_time(ha_failovers_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_last_failover_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_failover_timestamp_seconds{exported_service=~"site|site_path"},
              "service", "", "exported_service"
            )
          )

      - record: ha_last_outage_end_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_outage_end_timestamp_seconds{exported_service=~"site|site_path"}
              and present_over_time(ha_last_outage_end_timestamp_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_last_outage_high_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_outage_high_seconds{exported_service=~"site|site_path"}, "service", "", "exported_service")
          )

      - record: ha_last_outage_low_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_last_outage_low_seconds{exported_service=~"site|site_path"}, "service", "", "exported_service")
          )

      - record: ha_look_interval_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_look_interval_seconds{exported_service=~"site|site_path"}
              and present_over_time(ha_look_interval_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_unavailable_seconds_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_unavailable_seconds_total{exported_service=~"site|site_path"}
              and present_over_time(ha_unavailable_seconds_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )
