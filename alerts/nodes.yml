# Alerts on the machines that the suite uses. README.md explains the conventions, and runbooks/ALERT.md what to do.
#
# - Disk and memory alerts need node_exporter. They cover the machines whose host name or address in `instance` is that of an
#   exporter, a PostgreSQL member or a Redis node, and the machine of Prometheus itself. The setting `node_selector` chooses others.
# - They do not fire while the installation has a disk or memory alert of its own for the same instance and mount point.
# - `site` is the external label of the Prometheus that scrapes the machine.
#
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
groups:
  - name: nodes
    interval: 1m
    rules:
      # The share of a file system that may be in use. Recorded for runbooks and dashboards; the rules contain the number
      # itself.
      - record: node:disk_used_objective_ratio
        expr: vector(0.85)

      # The share of the memory that may be in use. Recorded for runbooks and dashboards; the rules contain the number
      # itself.
      - record: node:memory_used_objective_ratio
        expr: vector(0.9)

      # How far an exporter's clock may differ from that of Prometheus. A scrape may take 10 s. Recorded for runbooks and
      # dashboards; the rules contain the number itself.
      - record: node:clock_offset_objective_seconds
        expr: vector(30)

      # Calculated as df does: space that is reserved for root is neither used nor available. Read-only file systems and
      # images are left out.
      - record: node:disk_used:ratio
        expr: >-
          max without (host) (
            (
              label_replace(
                (
                  (
                    node_filesystem_size_bytes{fstype!~"tmpfs|ramfs|squashfs|iso9660|erofs|overlay"}
                    - node_filesystem_free_bytes
                  )
                  / (node_filesystem_size_bytes - node_filesystem_free_bytes + node_filesystem_avail_bytes)
                )
                unless node_filesystem_readonly == 1,
                "host", "$1", "instance", "(.+?)(:[0-9]+)?"
              )
              and on (host) (
                label_replace(sentinel_exporter_build_info, "host", "$1", "instance", "(.+?)(:[0-9]+)?")
                or label_replace(postgres_ha_member_info, "host", "$1", "exported_host", "(.+)")
                or label_replace(redis_sentinel_node_up, "host", "$1", "node", "(.+?)(:[0-9]+)?")
              )
            )
            or (
              (
                (
                  node_filesystem_size_bytes{fstype!~"tmpfs|ramfs|squashfs|iso9660|erofs|overlay"}
                  - node_filesystem_free_bytes
                )
                / (node_filesystem_size_bytes - node_filesystem_free_bytes + node_filesystem_avail_bytes)
              )
              unless node_filesystem_readonly == 1
              and on (namespace, env, environment, team, instance) (
                node_filesystem_size_bytes{instance=~"(localhost|127.0.0.1|.::1.|node[-_]?exporter|host.docker.internal)(:[0-9]+)?"}
                and on (namespace, env, environment, team) sentinel_exporter_build_info
              )
            )
          )

      # Thresholds: node:disk_used_objective_ratio = 0.85.
      - alert: NodeDiskNearLimit
        expr: >-
          max without (job) (node:disk_used:ratio) > 0.85
          unless on (instance, mountpoint)
            ALERTS{alertname=~"(?i)(node|host).*((disk|filesystem).*(space|full|usage)).*",component!="node"}
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: node
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.mountpoint }} is {{ $value | humanizePercentage }} full"
          description: >-
            When the disk is full, PostgreSQL stops, Redis refuses writes, and backups fail. Find out what has grown before
            you delete anything.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/NodeDiskNearLimit.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # It ends only after five minutes, because a use that swings around the limit is one fault. Thresholds:
      # node:memory_used_objective_ratio = 0.9.
      - alert: NodeMemoryNearLimit
        expr: >-
          (
            max without (job) (
              max without (host) (
                (
                  label_replace(
                    1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes,
                    "host", "$1", "instance", "(.+?)(:[0-9]+)?"
                  )
                  and on (host) (
                    label_replace(sentinel_exporter_build_info, "host", "$1", "instance", "(.+?)(:[0-9]+)?")
                    or label_replace(postgres_ha_member_info, "host", "$1", "exported_host", "(.+)")
                    or label_replace(redis_sentinel_node_up, "host", "$1", "node", "(.+?)(:[0-9]+)?")
                  )
                )
                or (
                  1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes
                  and on (namespace, env, environment, team, instance) (
                    node_memory_MemTotal_bytes{instance=~"(localhost|127.0.0.1|.::1.|node[-_]?exporter|host.docker.internal)(:[0-9]+)?"}
                    and on (namespace, env, environment, team) sentinel_exporter_build_info
                  )
                )
              )
            ) > 0.9
          )
          unless on (instance)
            ALERTS{alertname=~"(?i)(node|host).*(outofmemory|memory.*(high|low|usage|util)).*",component!="node"}
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
          priority: P2
          component: node
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of its memory is in use"
          description: Caches are not counted. When nothing is left, the kernel kills a process, often the database.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/NodeMemoryNearLimit.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # It is a ticket if the settings choose the machines. Otherwise the installation may have no use for these alerts.
      - alert: NodeMetricsMissing
        expr: >-
          absent(
            max without (host) (
              (
                label_replace(node_memory_MemTotal_bytes, "host", "$1", "instance", "(.+?)(:[0-9]+)?")
                and on (host) (
                  label_replace(sentinel_exporter_build_info, "host", "$1", "instance", "(.+?)(:[0-9]+)?")
                  or label_replace(postgres_ha_member_info, "host", "$1", "exported_host", "(.+)")
                  or label_replace(redis_sentinel_node_up, "host", "$1", "node", "(.+?)(:[0-9]+)?")
                )
              )
              or (
                node_memory_MemTotal_bytes
                and on (namespace, env, environment, team, instance) (
                  node_memory_MemTotal_bytes{instance=~"(localhost|127.0.0.1|.::1.|node[-_]?exporter|host.docker.internal)(:[0-9]+)?"}
                  and on (namespace, env, environment, team) sentinel_exporter_build_info
                )
              )
            )
          )
          and on () sentinel_exporter_build_info
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: info
          priority: P3
          component: node
        annotations:
          summary: The disk and memory alerts cover no machine
          description: >-
            Prometheus has no series of node_exporter for the suite's machines, so a full disk would raise no alert. Start
            node_exporter, or choose the machines with the setting node_selector.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/NodeMetricsMissing.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # One alert for all exporters on a machine. Thresholds: node:clock_offset_objective_seconds = 30.
      - alert: NodeClockOffset
        expr: >-
          max without (job) (
            label_replace(
              label_join(
                abs(sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)),
                "job", "", "job", "instance"
              ),
              "instance", "$1", "instance", "(.+):[0-9]+"
            )
          ) > 30
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: node
        annotations:
          summary: "{{ $labels.instance }}: its clock and that of Prometheus differ by {{ $value | humanizeDuration }}"
          description: >-
            The alert rules compensate for that, but reported times, logs and schedules are wrong. Check the time service of
            both machines.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/NodeClockOffset.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: NodeStateNotSaved
        expr: sentinel_exporter_state_directory_writable == 0
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: node
        annotations:
          summary: "{{ $labels.instance }}: the exporter cannot save its state"
          description: >-
            A restart would lose the recorded outages, failovers and data losses. The directory in --state.dir is not
            writable, the disk is full, or a second exporter uses it.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/NodeStateNotSaved.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Only Prometheus sees all exporters, so it decides whether a machine has a server. A machine whose exporter is down
      # keeps its server for a day. A PostgreSQL site without a member has an alert of its own.
      - alert: ConfigurationUnmatched
        expr: >-
          max by (namespace, env, environment, team, kind, name) (
            label_replace(
              label_replace(
                ha_unmatched_info{kind!="machine_without_server",exported_kind!="machine_without_server",exported_service=""},
                "kind", "$1", "exported_kind", "(.+)"
              ),
              "name", "$1", "exported_name", "(.+)"
            )
            unless on (namespace, env, environment, team, job, instance)
              ha_cause_info{cause="site_not_monitored",exported_service=""}
          )
          or max by (namespace, env, environment, team, kind, name) (
            label_replace(
              label_replace(
                label_replace(ha_machine_has_server{exported_service=""}, "machine", "$1", "exported_machine", "(.+)")
                unless on (namespace, env, environment, team, machine) (
                  label_replace(
                    max_over_time(ha_machine_has_server{exported_service=""}[1d]),
                    "machine", "$1", "exported_machine", "(.+)"
                  ) == 1
                ),
                "name", "$1", "machine", "(.+)"
              ),
              "kind", "machine_without_server", "", ""
            )
          )
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: node
        annotations:
          summary: "The configuration does not match {{ $labels.name }}: {{ $labels.kind }}"
          description: >-
            A server may be unmonitored, and sentinelctl whatif cannot tell what a failure would affect. Correct the keys
            machines or sites. The exporter's --check-config=connect names the remedy.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ConfigurationUnmatched.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}
