# Alerts on Pi-holes. Load this file only if you run pihole-exporter: without it, PiholeNoExporter fires.
# README.md explains the conventions, and runbooks/ALERT.md what to do.
#
# - `scope` of the shared series is the Pi-hole's name, or "all" for all of them together.
# - The service `dns_redundancy` has only a share of downtime: the times in which two or more Pi-holes were down at once.
# - Exporters overrule each other only about a Pi-hole with the same `fingerprint` in pihole_target_info.
# - `site` is always `all`, because clients may query any Pi-hole.
#
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
groups:
  - name: pihole
    interval: 15s
    rules:
      # Pi-holes whose clients get no response, or only cached names. A state counts if every exporter that sees the Pi-hole
      # reports it.
      - record: pihole:failed
        expr: >-
          group by (namespace, env, environment, team, pihole, fingerprint) (
            (
              max by (namespace, env, environment, team, pihole, fingerprint) (
                (
                  (
                    pihole_dns_up
                    * on (namespace, env, environment, team, job, instance, pihole) group_left (fingerprint)
                      topk by (namespace, env, environment, team, job, instance, pihole) (1, pihole_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, pihole) pihole_dns_up
                )
                and ignoring (fingerprint) present_over_time(pihole_dns_up[89s])
              ) == 0
            )
            or (
              min by (namespace, env, environment, team, pihole, fingerprint, state) (
                (
                  (
                    pihole_state{state="upstream_dead"}
                    * on (namespace, env, environment, team, job, instance, pihole) group_left (fingerprint)
                      topk by (namespace, env, environment, team, job, instance, pihole) (1, pihole_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, pihole) pihole_state{state="upstream_dead"}
                )
                and ignoring (fingerprint) present_over_time(pihole_state[89s])
              ) == 1
            )
          )

      # Their names.
      - record: pihole:not_resolving
        expr: group by (namespace, env, environment, team, pihole) (pihole:failed and present_over_time(pihole:failed[89s]))

      - record: pihole:route_down
        expr: >-
          min by (namespace, env, environment, team, route) (
            max by (namespace, env, environment, team, route, fingerprint) (
              (
                (
                  pihole_route_dns_up
                  * on (namespace, env, environment, team, job, instance, route) group_left (fingerprint)
                    topk by (namespace, env, environment, team, job, instance, route) (1, pihole_target_info)
                )
                or on (namespace, env, environment, team, job, instance, route) pihole_route_dns_up
              )
              and ignoring (fingerprint) present_over_time(pihole_route_dns_up[89s])
            )
          ) == 0

      # Two Pi-holes have failed, or the only one, or a shared address. An exporter's only Pi-hole counts whatever other
      # exporters watch, unless a shared address still serves its clients.
      - record: pihole:outage
        expr: >-
          (
            count by (namespace, env, environment, team) (
              group by (namespace, env, environment, team, pihole) (pihole:failed and present_over_time(pihole:failed[89s]))
            ) > 1
          )
          or (
            (
              count by (namespace, env, environment, team) (pihole:failed and present_over_time(pihole:failed[89s]))
              == count by (namespace, env, environment, team) (
                max by (namespace, env, environment, team, pihole, fingerprint) (
                  (
                    (
                      pihole_dns_up
                      * on (namespace, env, environment, team, job, instance, pihole) group_left (fingerprint)
                        topk by (namespace, env, environment, team, job, instance, pihole) (1, pihole_target_info)
                    )
                    or on (namespace, env, environment, team, job, instance, pihole) pihole_dns_up
                  )
                  and ignoring (fingerprint) present_over_time(pihole_dns_up[89s])
                )
              )
            )
            unless max by (namespace, env, environment, team) (pihole_configured) > 1
          )
          or count by (namespace, env, environment, team) (
            pihole_target_info
            and on (namespace, env, environment, team, pihole, fingerprint) (
              pihole:failed and present_over_time(pihole:failed[89s])
            )
            and on (namespace, env, environment, team, job, instance) pihole_configured == 1
            unless on (namespace, env, environment, team, job, instance) pihole_route_dns_up == 1
          )
          or count by (namespace, env, environment, team) (pihole:route_down and present_over_time(pihole:route_down[89s]))

      # When the fault began, also if its alert is held back. While the alert already fires, the last Pi-hole or a shared
      # address has failed, too. The label `further` makes that a page of its own.
      - record: pihole:since_timestamp_seconds:piholes_down
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * (
                    pihole:outage
                    or (
                      (
                        label_replace(
                          count by (namespace, env, environment, team) (pihole:failed)
                          == count by (namespace, env, environment, team) (
                            max by (namespace, env, environment, team, pihole, fingerprint) (
                              (
                                (
                                  pihole_dns_up
                                  * on (namespace, env, environment, team, job, instance, pihole) group_left (fingerprint)
                                    topk by (namespace, env, environment, team, job, instance, pihole) (
                                      1,
                                      pihole_target_info
                                    )
                                )
                                or on (namespace, env, environment, team, job, instance, pihole) pihole_dns_up
                              )
                              and ignoring (fingerprint) present_over_time(pihole_dns_up[89s])
                            )
                          ),
                          "further", "all", "", ""
                        )
                        or label_replace(
                          count by (namespace, env, environment, team) (pihole:route_down),
                          "further", "route", "", ""
                        )
                      )
                      and on (namespace, env, environment, team, further) (
                        ALERTS{alertname="PiholesDown"}
                        or (
                          (
                            label_replace(
                              max by (namespace, env, environment, team) (pihole_resolving offset 1m) > 0,
                              "further", "all", "", ""
                            )
                            or label_replace(
                              min by (namespace, env, environment, team) (pihole_route_dns_up offset 1m) > 0,
                              "further", "route", "", ""
                            )
                          )
                          and on (namespace, env, environment, team)
                            ALERTS{alertname="PiholesDown",alertstate="firing"} offset 1m
                        )
                      )
                    )
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(pihole:since_timestamp_seconds:piholes_down[2m])
            ) >= 1e9
          )

      # Clients often know only two Pi-holes, so two that are down can leave them without DNS. A single one is only a ticket,
      # if its exporter lists another that clients can use. If the state of the others is unknown, PiholeNobodyLooking pages
      # instead. While the alert already fires, the last Pi-hole or a shared address has failed, too. The label `further`
      # makes that a page of its own.
      - alert: PiholesDown
        expr: >-
          (
            (pihole:outage and present_over_time(pihole:outage[89s]))
            or (
              (
                label_replace(
                  count by (namespace, env, environment, team) (pihole:failed and present_over_time(pihole:failed[89s]))
                  == count by (namespace, env, environment, team) (
                    max by (namespace, env, environment, team, pihole, fingerprint) (
                      (
                        (
                          pihole_dns_up
                          * on (namespace, env, environment, team, job, instance, pihole) group_left (fingerprint)
                            topk by (namespace, env, environment, team, job, instance, pihole) (1, pihole_target_info)
                        )
                        or on (namespace, env, environment, team, job, instance, pihole) pihole_dns_up
                      )
                      and ignoring (fingerprint) present_over_time(pihole_dns_up[89s])
                    )
                  ),
                  "further", "all", "", ""
                )
                or label_replace(
                  count by (namespace, env, environment, team) (
                    pihole:route_down and present_over_time(pihole:route_down[89s])
                  ),
                  "further", "route", "", ""
                )
              )
              and on (namespace, env, environment, team, further) (
                ALERTS{alertname="PiholesDown"}
                or (
                  (
                    label_replace(
                      max by (namespace, env, environment, team) (pihole_resolving offset 1m) > 0,
                      "further", "all", "", ""
                    )
                    or label_replace(
                      min by (namespace, env, environment, team) (pihole_route_dns_up offset 1m) > 0,
                      "further", "route", "", ""
                    )
                  )
                  and on (namespace, env, environment, team) ALERTS{alertname="PiholesDown",alertstate="firing"} offset 1m
                )
              )
            )
          )
          unless (
            (
              abs(
                pihole:since_timestamp_seconds:piholes_down
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  min_over_time(ALERTS_FOR_STATE{alertname="SiteLost",others="unknown"}[10m])
                  and ignoring (alertstate) ALERTS{alertname="SiteLost",others="unknown"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="PiholesDown",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: dns
          site: all
        annotations:
          summary: >-
            DNS: {{ with printf "pihole:route_down{namespace=%q,env=%q,environment=%q,team=%q}" $labels.namespace $labels.env
            $labels.environment $labels.team | query }}no name resolves at {{ first . | label "route" }}, which clients use{{
            else }}no name resolves at{{ range printf "pihole:not_resolving{namespace=%q,env=%q,environment=%q,team=%q}"
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "pihole" }} {{
            .Labels.pihole }}{{ end }}{{ end }}{{ with printf "group by (instance)
            (pihole_resolving{namespace=%q,env=%q,environment=%q,team=%q} == 0 and on ()
            pihole_resolving{namespace=%q,env=%q,environment=%q,team=%q} > 0)" $labels.namespace $labels.env
            $labels.environment $labels.team $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "instance" }}; seen by {{ first . | label "instance" }}{{ end }}
          description: >-
            {{ if printf "pihole:route_down{namespace=%q,env=%q,environment=%q,team=%q}" $labels.namespace $labels.env
            $labels.environment $labels.team | query }}Its clients have no DNS, whatever the other Pi-holes do.{{ else }}Each
            Pi-hole that is named here does not respond or cannot reach its upstream. Clients wait seconds for every name, or
            get no response. If every upstream is down, check the internet connection first.{{ end }}{{ range printf "group
            by (scope, is)
            (ha_cause_info{service=~'dns|dns_route',scope!='all',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "scope" }} {{ .Labels.scope
            }}: {{ .Labels.is }}.{{ end }}{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PiholesDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholesDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An exporter that sees a blocked name does not overrule it, because the Pi-hole's upstream may block that name.
      - alert: PiholeBlockingOff
        expr: >-
          max by (namespace, env, environment, team, pihole) (
            pihole_condition{condition="PiholeBlockingOff"} and present_over_time(pihole_condition[89s])
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: "{{ $labels.pihole }}: blocking has been off for {{ $value | humanizeDuration }}"
          description: >-
            Blocking was switched off, with or without a timer, and has stayed off for longer than the objective allows.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeBlockingOff.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Each component has its own alert, so only that for `dns_settings` names further settings.
      - alert: PiholeConfigDrift
        expr: >-
          max by (namespace, env, environment, team, pihole, settings, reference) (
            pihole_condition{condition="PiholeConfigDrift"} and present_over_time(pihole_condition[89s])
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: {{ $labels.settings }} have differed from those of {{ $labels.reference }} for {{ $value |
            humanizeDuration }}{{ if eq $labels.settings "dns_settings" }}{{ with printf
            "ha_cause_level_info{cause_alert='PiholeConfigDrift',scope=%q,who=~'.+[.].+',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team | query }}: {{ first . | label
            "who" }}{{ end }}{{ end }}
          description: >-
            Clients may get other responses from this Pi-hole than from the reference. Check that the reference is right
            before you run the sync, or list an intended difference under accept_differences (SENTINEL_ACCEPT_DIFFERENCES).
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeConfigDrift.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The lowest share of downtime if all exporters have just seen a failure, or else 0. One exporter may have a broken
      # network. Thresholds: pihole:recent_failure_seconds = 75.
      - record: pihole:failing_again
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            min by (namespace, env, environment, team, service, scope, fingerprint) (
              (
                (
                  (
                    ha_downtime_ratio{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                    * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint)
                      topk by (namespace, env, environment, team, job, instance, scope) (1, pihole_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, scope)
                    ha_downtime_ratio{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                )
                and ignoring (fingerprint) present_over_time(ha_downtime_ratio[89s])
              )
              * ignoring (fingerprint) group_left () (
                ha_since_last_failure_seconds{exported_service=""} < bool 75 or 0 * ha_downtime_ratio{exported_service=""}
              )
            )
          )

      # Each outage may be too short for its own alert, but together they do as much harm as a long one. Thresholds:
      # pihole:often_down_ratio = 0.12.
      - alert: PiholesOftenDown
        expr: >-
          max by (namespace, env, environment, team, scope) (
            min by (namespace, env, environment, team, service, scope) (
              ha_downtime_ratio{service=~"dns|dns_route|dns_redundancy",exported_service=""}
              and present_over_time(ha_downtime_ratio[89s])
              and on (namespace, env, environment, team, job, instance, service, scope)
                ha_cause_level_info{cause_alert="PiholesOftenDown",exported_service=""}
            )
            and on (namespace, env, environment, team, scope) (
              (pihole:failing_again and present_over_time(pihole:failing_again[89s])) > 0.12
              or ALERTS{alertname="PiholesOftenDown",component="dns"}
            )
          )
          unless on (namespace, env, environment, team) (
            (
              abs(
                time()
                - min by (namespace, env, environment, team) (
                  ha_open_outage_seconds{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                  or (
                    ha_since_last_failure_seconds{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                    + (ha_last_outage_seconds{exported_service=""} or 0 * ha_since_last_failure_seconds{exported_service=""})
                  )
                )
                - max by (namespace, env, environment, team) (
                  min_over_time(ALERTS_FOR_STATE{alertname="PiholesDown"}[10m])
                  and ignoring (alertstate) ALERTS{alertname="PiholesDown",alertstate="firing"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) (
              present_over_time(
                (ALERTS_FOR_STATE{alertname="PiholesDown"} unless on (namespace, env, environment, team) present_over_time(ha_service_up[90s] offset 30s))[10m:15s]
              )
              or ALERTS{alertname="PiholesOftenDown",alertstate="firing"}
            )
          )
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: dns
          site: all
        annotations:
          summary: >-
            {{ if printf
            "ha_cause_level_info{service='dns_redundancy',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}"
            $labels.namespace $labels.env $labels.environment $labels.team | query }}Several Pi-holes{{ else }}DNS{{ end }}{{
            if ne $labels.scope "all" }} at {{ $labels.scope }}{{ end }}: down for {{ $value | humanizePercentage }} of the
            time{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service=~'dns|dns_route|dns_redundancy',scope=%q,cause_alert='PiholesOftenDown',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ .Labels.is }}{{ end }}{{ end }}
          description: >-
            Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
            page lists them, with their causes where they are known.{{ with query "sentinel:links{runbooks!=''}" }} {{ first
            . | label "runbooks" }}runbooks/PiholesOftenDown.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholesOftenDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When the fault began, also if its alert is held back. Thresholds: pihole:fails_often_ratio = 0.025.
      - record: pihole:since_timestamp_seconds:service_fails_often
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
                        ha_downtime_ratio{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                        and present_over_time(ha_downtime_ratio[89s])
                        and on (namespace, env, environment, team, job, instance, service, scope)
                          ha_cause_level_info{cause_alert="ServiceFailsOften",exported_service=""}
                      )
                      and on (namespace, env, environment, team, scope) (
                        pihole:failing_again > 0.025 or ALERTS{alertname="ServiceFailsOften",component="dns"}
                      )
                    ),
                    "pihole", "", "scope"
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(pihole:since_timestamp_seconds:service_fails_often[2m])
            ) >= 1e9
          )

      # Thresholds: pihole:fails_often_ratio = 0.025.
      - alert: ServiceFailsOften
        expr: >-
          label_join(
            max by (namespace, env, environment, team, scope) (
              min by (namespace, env, environment, team, service, scope) (
                ha_downtime_ratio{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                and present_over_time(ha_downtime_ratio[89s])
                and on (namespace, env, environment, team, job, instance, service, scope)
                  ha_cause_level_info{cause_alert="ServiceFailsOften",exported_service=""}
              )
              and on (namespace, env, environment, team, scope) (
                (pihole:failing_again and present_over_time(pihole:failing_again[89s])) > 0.025
                or ALERTS{alertname="ServiceFailsOften",component="dns"}
              )
            ),
            "pihole", "", "scope"
          )
          unless on (namespace, env, environment, team) (
            (
              abs(
                time()
                - min by (namespace, env, environment, team) (
                  ha_open_outage_seconds{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                  or (
                    ha_since_last_failure_seconds{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                    + (ha_last_outage_seconds{exported_service=""} or 0 * ha_since_last_failure_seconds{exported_service=""})
                  )
                )
                - max by (namespace, env, environment, team) (
                  min_over_time(ALERTS_FOR_STATE{alertname="PiholesDown"}[10m])
                  and ignoring (alertstate) ALERTS{alertname="PiholesDown",alertstate="firing"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
          unless (
            (
              abs(
                pihole:since_timestamp_seconds:service_fails_often
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  min_over_time(ALERTS_FOR_STATE{alertname="PiholesOftenDown"}[10m])
                  and ignoring (alertstate) ALERTS{alertname="PiholesOftenDown",alertstate="firing"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
          unless on (namespace, env, environment, team, pihole) (
            ALERTS{alertname=~"PiholeDown|PiholeUpstreamDead",alertstate="firing"}
            unless on (namespace, env, environment, team, pihole) ALERTS{alertname="ServiceFailsOften",alertstate="firing"}
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: down for {{ $value | humanizePercentage }} of the time{{ with printf "group by (cause, who,
            is)
            (ha_cause_level_info{service=~'dns|dns_route|dns_redundancy',scope=%q,cause_alert='ServiceFailsOften',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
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

      # The Pi-holes whose failure would raise only a ticket. Their unknown state is then a ticket, too.
      - record: pihole:only_defective
        expr: >-
          group by (namespace, env, environment, team, scope) (
            ha_cause_level_info{service="dns",cause_level="defect",exported_service=""}
            and present_over_time(ha_cause_level_info[89s])
          )
          unless on (namespace, env, environment, team) (
            ha_cause_level_info{cause_alert="PiholeNobodyLooking",exported_service=""}
            and present_over_time(ha_cause_level_info[89s])
          )

      # The Pi-holes and shared addresses of which it is unknown whether they resolve names.
      - record: pihole:without_verdict
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            (
              (
                ha_look_interval_seconds{service=~"dns|dns_route",exported_service=""}
                * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint)
                  topk by (namespace, env, environment, team, job, instance, scope) (1, pihole_target_info)
              )
              or on (namespace, env, environment, team, job, instance, scope)
                ha_look_interval_seconds{service=~"dns|dns_route",exported_service=""}
            )
            unless on (namespace, env, environment, team, scope, fingerprint) (
              (
                (
                  (
                    ha_service_up{service=~"dns|dns_route",exported_service=""}
                    * on (namespace, env, environment, team, job, instance, scope) group_left (fingerprint)
                      topk by (namespace, env, environment, team, job, instance, scope) (1, pihole_target_info)
                  )
                  or on (namespace, env, environment, team, job, instance, scope)
                    ha_service_up{service=~"dns|dns_route",exported_service=""}
                )
                and ignoring (fingerprint) present_over_time(ha_service_up[89s])
              )
              or label_replace(
                max by (namespace, env, environment, team, pihole, fingerprint) (
                  (
                    (
                      pihole_dns_up
                      * on (namespace, env, environment, team, job, instance, pihole) group_left (fingerprint)
                        topk by (namespace, env, environment, team, job, instance, pihole) (1, pihole_target_info)
                    )
                    or on (namespace, env, environment, team, job, instance, pihole) pihole_dns_up
                  )
                  and ignoring (fingerprint) present_over_time(pihole_dns_up[89s])
                ),
                "scope", "$1", "pihole", "(.+)"
              )
              or label_replace(
                max by (namespace, env, environment, team, route, fingerprint) (
                  (
                    (
                      pihole_route_dns_up
                      * on (namespace, env, environment, team, job, instance, route) group_left (fingerprint)
                        topk by (namespace, env, environment, team, job, instance, route) (1, pihole_target_info)
                    )
                    or on (namespace, env, environment, team, job, instance, route) pihole_route_dns_up
                  )
                  and ignoring (fingerprint) present_over_time(pihole_route_dns_up[89s])
                ),
                "scope", "$1", "route", "(.+)"
              )
            )
          )
          unless on (namespace, env, environment, team, scope) (
            (pihole:only_defective and present_over_time(pihole:only_defective[89s]))
            or label_replace(
              max by (namespace, env, environment, team) (pihole_dns_up and present_over_time(pihole_dns_up[89s])),
              "scope", "all", "", ""
            )
          )
          unless (
            max by (namespace, env, environment, team, service, scope) (
              ha_look_interval_seconds{service="dns_route",exported_service=""}
            )
            unless on (namespace, env, environment, team) (pihole_dns_up and present_over_time(pihole_dns_up[89s]))
          )

      # When the fault began, also if its alert is held back.
      - record: pihole:since_timestamp_seconds:pihole_nobody_looking
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(0 * pihole:without_verdict + 1e9, "is_mark", "yes", "", "")
              or time() - last_over_time(pihole:since_timestamp_seconds:pihole_nobody_looking[2m])
            ) >= 1e9
          )

      # An outage would go unnoticed. PiholeBlockingUnknown covers a Pi-hole that is known to resolve.
      - alert: PiholeNobodyLooking
        expr: >-
          pihole:without_verdict and present_over_time(pihole:without_verdict[89s])
          unless (
            (
              abs(
                pihole:since_timestamp_seconds:pihole_nobody_looking
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  min_over_time(ALERTS_FOR_STATE{alertname="SiteLost",others="unknown"}[10m])
                  and ignoring (alertstate) ALERTS{alertname="SiteLost",others="unknown"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="PiholeNobodyLooking",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: the state of DNS is unknown, although an exporter polls it every {{ $value |
            humanizeDuration }}{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeNobodyLooking|PiholeNeedsAttention|PiholeDegraded',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}{{ end }}{{
            end }}
          description: >-
            The Pi-holes may be healthy, but their failure would raise no alert. The status page says what the exporter has
            observed.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/PiholeNobodyLooking.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeNobodyLooking.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The exporters on a site that is lost or cut off. The alert on that site covers them for a day.
      - record: pihole:exporters_out_of_reach
        expr: >-
          count by (namespace, env, environment, team, job, instance) (
            label_replace(up{job="pihole"}, "exporter_host", "$1", "instance", "(.+):[0-9]+")
            and on (namespace, env, environment, team, exporter_host) (
              label_replace(last_over_time(site_observer_info[1d]), "exporter_host", "$1", "instance", "(.+):[0-9]+")
              and on (namespace, env, environment, team, target_site)
                ALERTS{alertname=~"SiteLost|SiteLinkDown|SiteStandbyNotReady"}
              unless on (namespace, env, environment, team, target_site) (
                site_observer_info and present_over_time(site_observer_info[89s])
              )
            )
          )

      # Without an exporter, an outage would go unnoticed. The rule reads pihole_drift_objective_seconds only to recognise
      # the exporter, so another program in this job does not replace it. An environment needs an exporter if it has a target
      # in this job, or had an exporter in any job within the last day. If the same job and instance now respond with other
      # environment labels, the exporter was only relabelled, and the old environment does not page. It does page if a target
      # with that job and instance is down, or if several environments have used that address at once. Thresholds:
      # pihole:shared_address_seconds = 900.
      - alert: PiholeNoExporter
        expr: >-
          label_replace(
            (
              group by (namespace, env, environment, team) (
                last_over_time(pihole_drift_objective_seconds[1d])
                unless on (job, instance) (
                  pihole_drift_objective_seconds
                  unless on (job, instance) (
                    up == 0
                    or (
                      (
                        300
                        * count_over_time(
                          (count by (job, instance) (group by (namespace, env, environment, team, job, instance) (pihole_drift_objective_seconds)) > 1)[1d:5m]
                        )
                      ) > 900
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team) (
                pihole_drift_objective_seconds
                or (
                  sentinel_exporter_build_info{job="pihole"}
                  and on (namespace, env, environment, team, job, instance)
                    last_over_time(pihole_drift_objective_seconds[1d])
                )
              )
            )
            or (
              group by (namespace, env, environment, team) (up{job="pihole"})
              unless on (namespace, env, environment, team) (up{job="pihole"} == 1 or pihole_drift_objective_seconds)
            )
            or (absent(up{job="pihole"}) unless on () last_over_time(pihole_drift_objective_seconds[1d])),
            "job", "pihole", "", ""
          )
          unless (
            (
              count by (namespace, env, environment, team, job) (pihole:exporters_out_of_reach)
              == count by (namespace, env, environment, team, job) (up{job="pihole"})
            )
            unless on (namespace, env, environment, team, job) ALERTS{alertname="PiholeNoExporter",alertstate="firing"}
          )
        for: 90s
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: dns
          site: all
          job: pihole
        annotations:
          summary: "pihole: no exporter responds"
          description: >-
            Prometheus cannot scrape any exporter of this kind, or has no target for it. The Pi-holes are not monitored, and
            no other alert of this rule file can fire. Start the exporter, which also serves the runbook.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/PiholeNoExporter.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeNoExporter.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: pihole-2
    interval: 15s
    rules:
      # What the exporters report that were there when the last one saw the service fail. An exporter that joins later was
      # blind, and would shorten the outage.
      - record: pihole:witnessed_outage_seconds
        expr: >-
          ha_open_outage_seconds{service="dns",scope="all",exported_service=""}
          and present_over_time(ha_open_outage_seconds[89s])
          and (
            pihole:witnessed_outage_seconds
            or on (namespace, env, environment, team, service, scope) ha_open_outage_seconds{exported_service=""}
          )
          and on (namespace, env, environment, team, service, scope) (
            max by (namespace, env, environment, team, service, scope) (
              ha_service_up{service="dns",scope="all",exported_service=""} and present_over_time(ha_service_up[89s])
            ) == 0
          )

      - record: pihole:end_timestamp_seconds
        expr: >-
          (
            ha_last_outage_end_timestamp_seconds{service="dns",scope="all",exported_service=""}
            - on (namespace, env, environment, team, job, instance) group_left ()
              max by (namespace, env, environment, team, job, instance) (
                sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)
              )
          )
          or ha_last_outage_end_timestamp_seconds{service="dns",scope="all",exported_service=""}

      # How long the last outage can have been: the lowest sum of an upper bound and the width of its range. An exporter that
      # was blind for a part of it has a wide range or no upper bound, and so limits nothing.
      - record: pihole:outage_limit_seconds
        expr: >-
          min by (namespace, env, environment, team, service, scope) (
            (
              (
                2 * ha_last_outage_high_seconds{exported_service=""} - ha_last_outage_low_seconds{exported_service=""}
                or ha_last_outage_low_seconds{exported_service=""} + 1e9
              )
              and (
                (pihole:end_timestamp_seconds and present_over_time(pihole:end_timestamp_seconds[89s]))
                >= on (namespace, env, environment, team, service, scope) group_left ()
                  max by (namespace, env, environment, team, service, scope) (
                    (pihole:end_timestamp_seconds and present_over_time(pihole:end_timestamp_seconds[89s]))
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
                      count_over_time(ha_service_up{service="dns",scope="all",exported_service=""}[5m])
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
                    (pihole:end_timestamp_seconds and present_over_time(pihole:end_timestamp_seconds[89s]))
                    - ha_last_outage_low_seconds{exported_service=""}
                  )
              )
            )
          )

      # The highest lower bound within that limit. An exporter with a broken network path reports more. Thresholds:
      # pihole:event_window_seconds = 3600.
      - record: pihole:last_outage_low_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            ha_last_outage_low_seconds{exported_service=""}
            and time() - (pihole:end_timestamp_seconds and present_over_time(pihole:end_timestamp_seconds[89s])) < 3600
            unless (
              ha_last_outage_low_seconds{exported_service=""}
              > on (namespace, env, environment, team, service, scope) group_left () (
                pihole:outage_limit_seconds and present_over_time(pihole:outage_limit_seconds[89s])
              )
            )
          )

      # The end of the last outage, if that was within the objective. The rule waits until all exporters were scraped.
      - record: pihole:acceptable_outage_end_timestamp_seconds
        expr: >-
          (
            max by (namespace, env, environment, team, service, scope) (
              pihole:end_timestamp_seconds and present_over_time(pihole:end_timestamp_seconds[89s])
            )
            < time() - 90
          )
          and (
            (pihole:outage_limit_seconds and present_over_time(pihole:outage_limit_seconds[89s]))
            <= max by (namespace, env, environment, team, service, scope) (
              ha_rto_objective_seconds{service="dns",scope="all",exported_service=""}
            )
          )

      # The last outage, unless it has proved to be within the objective. The exporter that proved this may restart or be
      # removed, and the remaining one may have been cut off from the service for longer.
      - record: pihole:reportable_outage_seconds
        expr: >-
          pihole:last_outage_low_seconds and present_over_time(pihole:last_outage_low_seconds[89s])
          unless (
            max by (namespace, env, environment, team, service, scope) (
              pihole:end_timestamp_seconds and present_over_time(pihole:end_timestamp_seconds[89s])
            )
            < max_over_time(pihole:acceptable_outage_end_timestamp_seconds[65m]) + 5
          )

      # When an outage ended that was too long, once all exporters were scraped. A later, shorter outage replaces it in the
      # exporters' series.
      - record: pihole:missed_outage_end_timestamp_seconds
        expr: >-
          max by (namespace, env, environment, team, service, scope) (
            pihole:end_timestamp_seconds and present_over_time(pihole:end_timestamp_seconds[89s])
          )
          and (
            max by (namespace, env, environment, team, service, scope) (
              ha_rto_objective_seconds{service="dns",scope="all",exported_service=""}
            )
            < (pihole:reportable_outage_seconds and present_over_time(pihole:reportable_outage_seconds[89s]))
            < pihole:reportable_outage_seconds offset 90s
          )

      # The shared series also report an outage while the Pi-holes resolve but do not block. PiholeBlockingOff and
      # PiholeFilteringBroken cover that case.
      - record: pihole:none_resolves_since
        expr: >-
          (
            pihole:none_resolves_since
            or (
              (
                max by (namespace, env, environment, team) (last_over_time(pihole_resolving[90s])) == 0
                or max by (namespace, env, environment, team) (last_over_time(pihole_route_dns_up[90s])) == 0
              )
              + time()
            )
          )
          and (
            max by (namespace, env, environment, team) (last_over_time(pihole_resolving[90s])) == 0
            or max by (namespace, env, environment, team) (last_over_time(pihole_route_dns_up[90s])) == 0
          )

      # The length of the current episode. Earlier ones are not added. Thresholds: pihole:step_seconds = 15.
      - record: pihole:none_resolves_seconds
        expr: time() - (pihole:none_resolves_since and present_over_time(pihole:none_resolves_since[89s])) + 15

      # Thresholds: pihole:event_window_seconds = 3600.
      - alert: PiholeRtoMissed
        expr: >-
          (
            (
              min by (namespace, env, environment, team, service, scope) (
                pihole:witnessed_outage_seconds and present_over_time(pihole:witnessed_outage_seconds[89s])
              )
              > max by (namespace, env, environment, team, service, scope) (
                ha_rto_objective_seconds{service="dns",scope="all",exported_service=""}
              )
            )
            or (
              (pihole:reportable_outage_seconds and present_over_time(pihole:reportable_outage_seconds[89s]))
              > max by (namespace, env, environment, team, service, scope) (
                ha_rto_objective_seconds{service="dns",scope="all",exported_service=""}
              )
            )
            or (
              max_over_time(pihole:reportable_outage_seconds[1h])
              and time() - max_over_time(pihole:missed_outage_end_timestamp_seconds[1h]) < 3600
            )
          )
          and on (namespace, env, environment, team) (
            max_over_time(pihole:none_resolves_seconds[70m])
            >= on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
              ha_rto_objective_seconds{service="dns",scope="all",exported_service=""}
            )
          )
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: "{{ $labels.service }}: down for at least {{ $value | humanizeDuration }}, longer than the objective"
          description: >-
            An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective of DNS, and no
            name resolved for longer than that objective. If it is ongoing, follow PiholesDown. This alert is for reporting.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeRtoMissed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-failover{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: pihole-tickets
    interval: 30s
    rules:
      - alert: PiholeDown
        expr: >-
          max by (namespace, env, environment, team, pihole) (
            min by (namespace, env, environment, team, pihole, fingerprint) (
              pihole_condition{condition="PiholeDown"} and present_over_time(pihole_condition[89s])
            )
          ) >= 0
        for: 90s
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: does not resolve names{{ range printf "group by (state) (min by (pihole, fingerprint,
            state) ((pihole_state{pihole=%q,state!='ok',namespace=%q,env=%q,environment=%q,team=%q} * on (job, instance,
            pihole) group_left (fingerprint) topk by (job, instance, pihole) (1,
            pihole_target_info{pihole=%q,namespace=%q,env=%q,environment=%q,team=%q}) or on (job, instance, pihole)
            pihole_state{pihole=%q,state!='ok',namespace=%q,env=%q,environment=%q,team=%q}) and ignoring (fingerprint)
            present_over_time(pihole_state{namespace=%q,env=%q,environment=%q,team=%q}[89s])) == 1)" $labels.pihole
            $labels.namespace $labels.env $labels.environment $labels.team $labels.pihole $labels.namespace $labels.env
            $labels.environment $labels.team $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team
            $labels.namespace $labels.env $labels.environment $labels.team | query }}, {{ .Labels.state }}{{ end }}{{ with
            printf "group by (cause, who, is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeDown',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}{{ end }}{{
            end }}{{ with printf "group by (instance) (pihole_dns_up{pihole=%q,namespace=%q,env=%q,environment=%q,team=%q} ==
            0 and on () pihole_dns_up{pihole=%q,namespace=%q,env=%q,environment=%q,team=%q} == 1)" $labels.pihole
            $labels.namespace $labels.env $labels.environment $labels.team $labels.pihole $labels.namespace $labels.env
            $labels.environment $labels.team | query | sortByLabel "instance" }}; seen by {{ first . | label "instance" }}{{
            end }}
          description: >-
            The mandatory DNS probes fail. Clients that query this Pi-hole wait for a timeout. The status page says what to
            do.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # When the fault began, also if its alert is held back.
      - record: pihole:since_timestamp_seconds:pihole_upstream_dead
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * (
                    max by (namespace, env, environment, team, pihole, state) (
                      min by (namespace, env, environment, team, pihole, state, fingerprint) (
                        pihole_condition{condition="PiholeUpstreamDead"} and present_over_time(pihole_condition[89s])
                      )
                    ) >= 0
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(pihole:since_timestamp_seconds:pihole_upstream_dead[2m])
            ) >= 1e9
          )

      - alert: PiholeUpstreamDead
        expr: >-
          (
            max by (namespace, env, environment, team, pihole, state) (
              min by (namespace, env, environment, team, pihole, state, fingerprint) (
                pihole_condition{condition="PiholeUpstreamDead"} and present_over_time(pihole_condition[89s])
              )
            ) >= 0
          )
          unless (
            (
              abs(
                pihole:since_timestamp_seconds:pihole_upstream_dead
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  min_over_time(ALERTS_FOR_STATE{alertname="SiteLost",others="unknown"}[10m])
                  and ignoring (alertstate) ALERTS{alertname="SiteLost",others="unknown"}
                )
              ) < 240
            )
            unless on (namespace, env, environment, team) ALERTS{alertname="PiholeUpstreamDead",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: new names do not resolve{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeUpstreamDead',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}{{ end }}{{
            end }}
          description: >-
            Local and cached names still resolve, for an hour at most. Other names do not. The API may still report
            "enabled".
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeUpstreamDead.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PiholeDegraded
        expr: >-
          max by (namespace, env, environment, team, pihole, reason) (
            min by (namespace, env, environment, team, pihole, reason, fingerprint) (
              pihole_condition{condition="PiholeDegraded"} and present_over_time(pihole_condition[89s])
            )
          ) >= 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: resolves and blocks, but is degraded ({{ $labels.reason }}){{ with printf "group by (cause,
            who, is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeDegraded',cause=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pihole $labels.reason $labels.namespace $labels.env $labels.environment $labels.team | query |
            sortByLabel "who" | sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{
            end }}{{ end }}{{ end }}
          description: The Pi-hole is up, but has a fault that its clients may notice. The status page says what to do.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeDegraded.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PiholeReloadFailed
        expr: >-
          max by (namespace, env, environment, team, job, instance) (sentinel_exporter_config_last_reload_successful) == 0
          and on (namespace, env, environment, team, job, instance) pihole_drift_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter rejected its new configuration"
          description: The exporter keeps running with the old configuration. Its log names file, line and key.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeReloadFailed.md{{ end }}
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
          and on (namespace, env, environment, team, job, instance) pihole_drift_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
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
          and on (namespace, env, environment, team, job, instance) pihole_drift_objective_seconds
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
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

  - name: pihole-slow
    interval: 1m
    rules:
      - alert: PiholeFilteringBroken
        expr: >-
          (
            max by (namespace, env, environment, team, pihole) (
              min by (namespace, env, environment, team, pihole, fingerprint) (
                pihole_condition{condition="PiholeFilteringBroken"}
              )
            ) >= 0
          )
          unless on (namespace, env, environment, team, pihole) (
            ALERTS{alertname="PiholeGravityUnreadable",alertstate="firing"}
            unless on (namespace, env, environment, team, pihole)
              ALERTS{alertname="PiholeFilteringBroken",alertstate="firing"}
          )
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: filtering fails{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeFilteringBroken|PiholeGravityUnreadable|PiholeDnsEngineFailed',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}{{ end }}{{
            end }}
          description: >-
            Names that it should block get their real address. Check its lists. On a Pi-hole, the gravity database may be
            unreadable or empty, or it was updated and not loaded.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeFilteringBroken.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PiholeApiDead
        expr: >-
          max by (namespace, env, environment, team, pihole, state, path) (
            min by (namespace, env, environment, team, pihole, state, path, fingerprint) (
              pihole_condition{condition="PiholeApiDead"}
            )
          ) >= 0
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: DNS is up, but its API fails{{ with $labels.path }} for {{ . }}{{ end }}{{ with printf
            "group by (cause, who, is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeApiDead',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}{{ end }}{{
            end }}
          description: >-
            DNS resolves and blocks. The status page quotes any error of the API. If it accepts connections and does not
            respond, it is overloaded or has hit a known fault of FTL's web server after simultaneous requests to two of its
            ports. Only a restart of pihole-FTL fixes that fault. Details and drift of this Pi-hole are not monitored.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeApiDead.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PiholeApiDenied
        expr: >-
          max by (namespace, env, environment, team, pihole, state) (
            min by (namespace, env, environment, team, pihole, state, fingerprint) (
              pihole_condition{condition="PiholeApiDenied"}
            )
          ) >= 0
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: its API refuses the login{{ range printf "max by (state)
            (pihole_api_state{pihole=%q,namespace=%q,env=%q,environment=%q,team=%q}) == 1" $labels.pihole $labels.namespace
            $labels.env $labels.environment $labels.team | query }}, {{ .Labels.state }}{{ end }}{{ with printf "group by
            (cause, who, is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeApiDenied',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}{{ end }}{{
            end }}
          description: >-
            DNS is up. The password is wrong (a full sync copies that of the primary), all API sessions are in use, a second
            factor is required, or a certificate or a redirect prevents the login. Details and drift of this Pi-hole are not
            monitored.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeApiDenied.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PiholeGravityUnreadable
        expr: >-
          max by (namespace, env, environment, team, pihole) (
            min by (namespace, env, environment, team, pihole, fingerprint) (
              pihole_condition{condition="PiholeGravityUnreadable"}
            )
          ) >= 0
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: "{{ $labels.pihole }}: its list database cannot be read"
          description: >-
            FTL reports a negative number of blocked domains: gravity.db is damaged, missing or locked. New domains are not
            blocked, and after a restart none are.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeGravityUnreadable.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PiholeGravityStale
        expr: >-
          max by (namespace, env, environment, team, pihole) (
            min by (namespace, env, environment, team, pihole, fingerprint) (
              pihole_condition{condition="PiholeGravityStale"}
            )
          ) >= 0
        for: 1h
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: "{{ $labels.pihole }}: its lists were last updated {{ $value | humanizeDuration }} ago"
          description: The weekly update of the lists did not run, or failed as a whole.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeGravityStale.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PiholeSeatsLow
        expr: max by (namespace, env, environment, team, pihole) (pihole_condition{condition="PiholeSeatsLow"})
        for: 30m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: "{{ $labels.pihole }}: {{ $value }} API sessions are in use"
          description: >-
            When all sessions are in use, every login fails, including that of the web interface. Usually a client logs in
            repeatedly instead of keeping its session.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeSeatsLow.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: PiholeBlockingUnknown
        expr: >-
          max by (namespace, env, environment, team, pihole) (
            min by (namespace, env, environment, team, pihole, fingerprint) (
              pihole_condition{condition="PiholeBlockingUnknown"}
            )
          ) >= 0
        for: 1h
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: resolves names, but it is unknown whether it blocks{{ with printf "group by (cause, who,
            is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeBlockingUnknown',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}{{ end }}{{
            end }}
          description: >-
            The well-known advertising domains may be on none of its lists, or its responses for them are inconclusive.
            Configure the exporter with a name that is on its lists.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeBlockingUnknown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # This also fires if another process serves port 53 and blocks.
      - alert: PiholeDnsEngineFailed
        expr: >-
          max by (namespace, env, environment, team, pihole) (pihole_blocking_state{state="failure"}) == 1
          unless on (namespace, env, environment, team, pihole) (
            ALERTS{alertname="PiholeDown",alertstate="firing"}
            unless on (namespace, env, environment, team, pihole)
              ALERTS{alertname="PiholeDnsEngineFailed",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: its DNS engine has failed{{ with printf "group by (cause, who, is)
            (ha_cause_level_info{service=~'dns|dns_route',scope=%q,cause_alert=~'PiholeDnsEngineFailed|PiholeDown',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.pihole $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}: {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}{{ end }}{{
            end }}
          description: >-
            FTL runs and its API responds, but it does not serve DNS: another process holds port 53, or a line in its
            configuration is wrong. If names still resolve there, that other process resolves them, with lists that are not
            monitored.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeDnsEngineFailed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The range prevents a failed scrape from restarting the two days.
      - alert: PiholeListFailing
        expr: >-
          max by (namespace, env, environment, team, pihole) (
            sum without (type, exported_type, status) (last_over_time(pihole_lists{enabled="true",status=~"failed.*"}[30m]))
          ) > 0
        for: 2d
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.pihole }}: {{ $value }} {{ if eq $value 1.0 }}list{{ else }}lists{{ end }} cannot be downloaded
          description: For two days at least one enabled list has failed to download. Pi-hole uses its old copy, or nothing.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeListFailing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # One of several exporters is down. If all are, PiholeNoExporter fires instead. In another job, an exporter is
      # recognised by its series of the last day.
      - alert: PiholeExporterDown
        expr: >-
          (
            (
              max by (namespace, env, environment, team, job, instance) (up{job="pihole"}) == 0
              and on (namespace, env, environment, team, job) up{job="pihole"} == 1
            )
            or (
              (
                max by (namespace, env, environment, team, job, instance) (
                  up
                  and on (namespace, env, environment, team, job, instance)
                    last_over_time(pihole_drift_objective_seconds[1d])
                ) == 0
              )
              and on (namespace, env, environment, team) pihole_drift_objective_seconds
            )
          )
          unless pihole:exporters_out_of_reach
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter does not respond"
          description: Another exporter still monitors the service, but only from its own site.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeExporterDown.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An alert that begins to wait again and again may never fire, so it does not count.
      - record: pihole:active_alerts
        expr: >-
          group by (namespace, env, environment, team, scope, cause_alert, alertstate, severity) (
            label_join(
              label_replace(
                (
                  ALERTS{component="dns",alertname!="PiholeNeedsAttention"}
                  unless ignoring (alertstate) (
                    changes(ALERTS_FOR_STATE{component="dns",alertname!="PiholeNeedsAttention"}[8m]) > 0
                  )
                )
                or ALERTS{component="dns",alertname!="PiholeNeedsAttention",alertstate="firing"},
                "scope", "$1", "pihole", "(.+)"
              ),
              "cause_alert", "", "alertname"
            )
          )

      # When the fault began, also if its alert is held back.
      - record: pihole:cause_since_timestamp_seconds
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * group by (namespace, env, environment, team, scope, cause_alert) (
                    ha_cause_level_info{service=~"dns|dns_route|dns_redundancy",cause_level!="note",exported_service=""}
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(pihole:cause_since_timestamp_seconds[2m])
            ) >= 1e9
          )

      # A service that alternates between faults always has one, but each ends before its own alert fires. Any other fault
      # counts if neither its own alert is on its way, nor another one of its service fires. An outage within its objective
      # is no fault yet, nor is a blind exporter beside one that sees the service. A fault that began together with a page on
      # a whole site or exporter belongs to that page.
      - alert: PiholeNeedsAttention
        expr: >-
          label_replace(
            group by (namespace, env, environment, team, scope) (
              ha_cause_level_info{cause_alert="PiholeNeedsAttention",exported_service=""}
              and present_over_time(ha_cause_level_info[89s])
            )
            or (
              group by (namespace, env, environment, team, scope) (
                last_over_time(
                  ha_cause_level_info{service=~"dns|dns_route|dns_redundancy",cause_level!="note",exported_service=""}[8m]
                )
                unless on (namespace, env, environment, team, scope, cause_alert) (
                  (
                    ha_cause_level_info{service=~"dns|dns_route|dns_redundancy",cause_level!="note",exported_service=""}
                    and present_over_time(ha_cause_level_info[89s])
                  )
                  or label_join(
                    label_replace(
                      ALERTS{component="dns",alertstate="firing",alertname!="PiholeNeedsAttention"},
                      "scope", "$1", "pihole", "(.+)"
                    ),
                    "cause_alert", "", "alertname"
                  )
                )
              )
              and on (namespace, env, environment, team, scope) (
                ha_cause_level_info{service=~"dns|dns_route|dns_redundancy",cause_level!="note",exported_service=""}
                and present_over_time(ha_cause_level_info[89s])
                unless on (namespace, env, environment, team, scope, cause_alert) label_join(
                  label_replace(
                    ALERTS{component="dns",alertstate="firing",alertname!="PiholeNeedsAttention"},
                    "scope", "$1", "pihole", "(.+)"
                  ),
                  "cause_alert", "", "alertname"
                )
              )
              unless on (namespace, env, environment, team, scope)
                label_replace(
                  ALERTS{component="dns",alertstate="firing",severity="critical"},
                  "scope", "$1", "pihole", "(.+)"
                )
            )
            or (
              group by (namespace, env, environment, team, scope) (
                ha_cause_level_info{service=~"dns|dns_route|dns_redundancy",cause_level!="note",cause_alert!~"PiholeNeedsAttention",exported_service=""}
                and present_over_time(ha_cause_level_info[89s])
                unless (
                  ha_cause_level_info{service="dns_route",exported_service=""}
                  and on (namespace, env, environment, team, cause_alert) pihole:active_alerts
                )
                unless on (namespace, env, environment, team, cause_alert) pihole:active_alerts{scope=""}
                unless on (namespace, env, environment, team, scope, cause_alert) (
                  pihole:active_alerts
                  or (
                    abs(
                      pihole:cause_since_timestamp_seconds
                      - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                        (
                          min_over_time(ALERTS_FOR_STATE{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown"}[30m])
                          and ignoring (alertstate)
                            ALERTS{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown",alertstate="firing"}
                        )
                        or (
                          min_over_time(ALERTS_FOR_STATE{component="dns",severity="critical",pihole=""}[30m])
                          and ignoring (alertstate) ALERTS{component="dns",severity="critical",pihole="",alertstate="firing"}
                        )
                      )
                    ) < 240
                  )
                  or (
                    ha_cause_level_info{service=~"dns|dns_route|dns_redundancy",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                    and on (namespace, env, environment, team, scope) (
                      ha_service_up{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                      unless on (namespace, env, environment, team, job, instance, scope)
                        ha_cause_level_info{service=~"dns|dns_route|dns_redundancy",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team, scope) (
                (
                  ha_open_outage_seconds{service=~"dns|dns_route|dns_redundancy",exported_service=""}
                  < ha_rto_objective_seconds{exported_service=""}
                )
                or (
                  pihole:active_alerts{alertstate="firing",severity!="info",cause_alert!~".+(Failover|FailoverAborted|FailoverUnexpected|RtoMissed|SplitBrainOver|LeaderCrashing|NodeRestarting)"}
                  unless on (namespace, env, environment, team, scope) label_replace(
                    ALERTS{alertname="PiholeNeedsAttention",alertstate="firing"},
                    "scope", "$1", "pihole", "(.+)"
                  )
                )
              )
            ),
            "pihole", "$1", "scope", "(.+)"
          )
        for: 10m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: dns
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: needs attention{{ with printf "group by (cause, who, is)
            (last_over_time(ha_cause_level_info{service=~'dns|dns_route|dns_redundancy',cause_level!='note',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}[8m]))"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
          description: >-
            A fault that no other alert reports persists, or several faults alternate. The status page lists them, and says
            what to do.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/PiholeNeedsAttention.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The remaining time is that at the last handshake, so a connection that outlives a renewal raises no alert.
      # Thresholds: pihole:certificate_warning_seconds = 1209600, pihole:certificate_warning_ratio = 0.16.
      - alert: ServerCertificateExpiring
        expr: >-
          min by (namespace, env, environment, team, tls_server) (
            sentinel_exporter_certificate_remaining_seconds < 1209600
            and sentinel_exporter_certificate_remaining_seconds < sentinel_exporter_certificate_validity_seconds * 0.16
            and on (namespace, env, environment, team, job, instance) pihole_drift_objective_seconds
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: dns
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
            ha_look_interval_seconds{exported_service=~"dns|dns_route|dns_redundancy"}
            or ha_look_interval_seconds{service=~"dns|dns_route|dns_redundancy",exported_scope!="",exported_service=""}
            or pihole_config_drift_items{exported_component!=""}
            or pihole_config_drift_items{exported_reference!=""}
            or pihole_condition{exported_condition!=""}
            or pihole_condition{exported_settings!=""}
            or pihole_lists{exported_enabled!=""}
            or pihole_lists{exported_status!=""}
            or pihole_api_endpoint_up{exported_path!=""}
            or pihole_dns_up{exported_pihole!=""}
            or pihole_state{exported_state!=""}
            or pihole_degraded{exported_reason!=""}
            or pihole_route_dns_up{exported_route!=""}
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: dns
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

  # These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
  # corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.
  - name: pihole-renamed-labels
    interval: 15s
    rules:
      - record: ha_active
        expr: >-
          max without (exported_service) (
            label_join(
              ha_active{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_active{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_info{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_cause_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_level_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_level_info{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_cause_level_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_downtime_ratio
        expr: >-
          max without (exported_service) (
            label_join(
              ha_downtime_ratio{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_downtime_ratio{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_failovers_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_failovers_total{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_failovers_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_last_outage_end_timestamp_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_outage_end_timestamp_seconds{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_last_outage_end_timestamp_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_last_outage_high_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_outage_high_seconds{exported_service=~"dns|dns_route|dns_redundancy"},
              "service", "", "exported_service"
            )
          )

      - record: ha_last_outage_low_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_outage_low_seconds{exported_service=~"dns|dns_route|dns_redundancy"},
              "service", "", "exported_service"
            )
          )

      - record: ha_last_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_last_outage_seconds{exported_service=~"dns|dns_route|dns_redundancy"},
              "service", "", "exported_service"
            )
          )

      - record: ha_look_interval_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_look_interval_seconds{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_look_interval_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_open_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_open_outage_seconds{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_open_outage_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_rto_objective_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_rto_objective_seconds{exported_service=~"dns|dns_route|dns_redundancy"},
              "service", "", "exported_service"
            )
          )

      - record: ha_service_up
        expr: >-
          max without (exported_service) (
            label_join(
              ha_service_up{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_service_up{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_since_last_failure_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_since_last_failure_seconds{exported_service=~"dns|dns_route|dns_redundancy"},
              "service", "", "exported_service"
            )
          )

      - record: ha_unavailable_seconds_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_unavailable_seconds_total{exported_service=~"dns|dns_route|dns_redundancy"}
              and present_over_time(ha_unavailable_seconds_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )
