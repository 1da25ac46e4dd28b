# Machines, by the series of node_exporter.
rule_files: [../../alerts/nodes.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "NodeDiskNearLimit: a fires after 5 min, as df counts, for two observers once; b boundary, c read-only,
      d an image, e for less, f free space missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_build_info{instance="a:10061"}', values: 1x80}
      - {series: 'sentinel_exporter_build_info{instance="b:10061"}', values: 1x80}
      - {series: 'sentinel_exporter_build_info{instance="c:10061"}', values: 1x80}
      - {series: 'sentinel_exporter_build_info{instance="d:10061"}', values: 1x80}
      - {series: 'sentinel_exporter_build_info{instance="e:10061"}', values: 1x80}
      - {series: 'sentinel_exporter_build_info{instance="f:10061"}', values: 1x80}
      - {series: 'node_filesystem_size_bytes{instance="a",job="x",mountpoint="/",fstype="ext4"}', values: 1000x80}
      - {series: 'node_filesystem_free_bytes{instance="a",job="x",mountpoint="/",fstype="ext4"}', values: 190x30 500x50}
      - {series: 'node_filesystem_avail_bytes{instance="a",job="x",mountpoint="/",fstype="ext4"}', values: 140x30 450x50}
      - {series: 'node_filesystem_size_bytes{instance="a",job="y",mountpoint="/",fstype="ext4"}', values: 1000x80}
      - {series: 'node_filesystem_free_bytes{instance="a",job="y",mountpoint="/",fstype="ext4"}', values: 190x30 500x50}
      - {series: 'node_filesystem_avail_bytes{instance="a",job="y",mountpoint="/",fstype="ext4"}', values: 140x30 450x50}
      - {series: 'node_filesystem_size_bytes{instance="b",mountpoint="/",fstype="ext4"}', values: 1000x80}
      - {series: 'node_filesystem_free_bytes{instance="b",mountpoint="/",fstype="ext4"}', values: 150x80}
      - {series: 'node_filesystem_avail_bytes{instance="b",mountpoint="/",fstype="ext4"}', values: 150x80}
      - {series: 'node_filesystem_size_bytes{instance="c",mountpoint="/",fstype="ext4"}', values: 1000x80}
      - {series: 'node_filesystem_free_bytes{instance="c",mountpoint="/",fstype="ext4"}', values: 0x80}
      - {series: 'node_filesystem_avail_bytes{instance="c",mountpoint="/",fstype="ext4"}', values: 0x80}
      - {series: 'node_filesystem_readonly{instance="c",mountpoint="/",fstype="ext4"}', values: 1x80}
      - {series: 'node_filesystem_size_bytes{instance="d",mountpoint="/snap",fstype="squashfs"}', values: 1000x80}
      - {series: 'node_filesystem_free_bytes{instance="d",mountpoint="/snap",fstype="squashfs"}', values: 0x80}
      - {series: 'node_filesystem_avail_bytes{instance="d",mountpoint="/snap",fstype="squashfs"}', values: 0x80}
      - {series: 'node_filesystem_size_bytes{instance="e",mountpoint="/",fstype="ext4"}', values: 1000x80}
      - {series: 'node_filesystem_free_bytes{instance="e",mountpoint="/",fstype="ext4"}', values: 10x15 500x65}
      - {series: 'node_filesystem_avail_bytes{instance="e",mountpoint="/",fstype="ext4"}', values: 10x15 500x65}
      - {series: 'node_filesystem_size_bytes{instance="f",mountpoint="/",fstype="ext4"}', values: 1000x80}
    alert_rule_test:
      - {eval_time: 285s, alertname: NodeDiskNearLimit}
      - eval_time: 300s
        alertname: NodeDiskNearLimit
        exp_alerts:
          - exp_labels: {instance: a, mountpoint: /, fstype: ext4, severity: warning, priority: P2, component: node}
            exp_annotations:
              summary: "a: / is 85.26% full"
      - {eval_time: 12m, alertname: NodeDiskNearLimit}

  - name: "NodeMemoryNearLimit: a fires after 5 min, for two observers once; b boundary, c for less, d total
      missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_build_info{instance="a:10061"}', values: 1x80}
      - {series: 'sentinel_exporter_build_info{instance="b:10061"}', values: 1x80}
      - {series: 'sentinel_exporter_build_info{instance="c:10061"}', values: 1x80}
      - {series: 'sentinel_exporter_build_info{instance="d:10061"}', values: 1x80}
      - {series: 'node_memory_MemTotal_bytes{instance="a",job="x"}', values: 1000x80}
      - {series: 'node_memory_MemAvailable_bytes{instance="a",job="x"}', values: 80x30 500x50}
      - {series: 'node_memory_MemTotal_bytes{instance="a",job="y"}', values: 1000x80}
      - {series: 'node_memory_MemAvailable_bytes{instance="a",job="y"}', values: 80x30 500x50}
      - {series: 'node_memory_MemTotal_bytes{instance="b"}', values: 1000x80}
      - {series: 'node_memory_MemAvailable_bytes{instance="b"}', values: 100x80}
      - {series: 'node_memory_MemTotal_bytes{instance="c"}', values: 1000x80}
      - {series: 'node_memory_MemAvailable_bytes{instance="c"}', values: 10x15 200x65}
      - {series: 'node_memory_MemAvailable_bytes{instance="d"}', values: 10x80}
    alert_rule_test:
      - {eval_time: 285s, alertname: NodeMemoryNearLimit}
      - eval_time: 300s
        alertname: NodeMemoryNearLimit
        exp_alerts:
          - exp_labels: {instance: a, severity: warning, priority: P2, component: node}
            exp_annotations:
              summary: "a: 92% of its memory is in use"
      - {eval_time: 15m, alertname: NodeMemoryNearLimit}

  - name: "NodeClockOffset: a fires after 5 min, ahead or behind, for three exporters of two jobs there once; b boundary, c for less,
      d missing, e right for every observer are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_time_seconds{instance="a:1",job="x"}', values: 45+15x30 450+15x50}
      - {series: 'sentinel_exporter_time_seconds{instance="a:2",job="y"}', values: -60+15x30 450+15x50}
      - {series: 'sentinel_exporter_time_seconds{instance="a:3",job="x"}', values: 45+15x30 450+15x50}
      - {series: 'sentinel_exporter_time_seconds{instance="b:1",job="x"}', values: 30+15x80}
      - {series: 'sentinel_exporter_time_seconds{instance="c:1",job="x"}', values: 45+15x15 240+15x65}
      - {series: 'sentinel_exporter_time_seconds{instance="e:1",job="x"}', values: 0+15x80}
    alert_rule_test:
      - {eval_time: 285s, alertname: NodeClockOffset}
      - eval_time: 300s
        alertname: NodeClockOffset
        exp_alerts:
          - exp_labels: {instance: a, severity: warning, priority: P2, component: node}
            exp_annotations:
              summary: "a: its clock and that of Prometheus differ by 1m 0s"
      - {eval_time: 12m, alertname: NodeClockOffset}

  - name: "ConfigurationUnmatched: once for two observers, and resolves; db2 has a server in an exporter that goes missing"
    interval: 1m
    input_series:
      - {series: 'ha_unmatched_info{instance="a",kind="server_without_machine",name="172.18.0.5"}', values: 1x16 stale}
      - {series: 'ha_unmatched_info{instance="b",kind="server_without_machine",name="172.18.0.5"}', values: 1x16 stale}
      - {series: 'ha_machine_has_server{instance="a",machine="db1"}', values: 0x16 stale}
      - {series: 'ha_machine_has_server{instance="a",machine="db2"}', values: 0x30}
      - {series: 'ha_unmatched_info{instance="a",kind="machine_without_server",name="db2"}', values: 1x30}
      - {series: 'ha_unmatched_info{instance="d",kind="site_without_server",name="cloud"}', values: 1x30}
      - {series: 'ha_cause_info{instance="d",cause="site_not_monitored"}', values: 1x30}
      - {series: 'ha_machine_has_server{instance="c",machine="db2"}', values: 1 stale}
    alert_rule_test:
      - {eval_time: 14m, alertname: ConfigurationUnmatched}
      - eval_time: 15m
        alertname: ConfigurationUnmatched
        exp_alerts:
          - exp_labels: {kind: server_without_machine, name: 172.18.0.5, severity: warning, priority: P2, component: node}
            exp_annotations:
              summary: "The configuration does not match 172.18.0.5: server_without_machine"
          - exp_labels: {kind: machine_without_server, name: db1, severity: warning, priority: P2, component: node}
            exp_annotations:
              summary: "The configuration does not match db1: machine_without_server"
      - {eval_time: 25m, alertname: ConfigurationUnmatched}

  - name: "NodeStateNotSaved: a fires after 5 min, also if another observer saves; b saves, c for less, d missing are
      quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_state_directory_writable{instance="a",job="x"}', values: 0x30 1x50}
      - {series: 'sentinel_exporter_state_directory_writable{instance="b",job="x"}', values: 1x80}
      - {series: 'sentinel_exporter_state_directory_writable{instance="c",job="x"}', values: 0x15 1x65}
      - {series: 'sentinel_exporter_time_seconds{instance="d",job="x"}', values: 0+15x80}
    alert_rule_test:
      - {eval_time: 285s, alertname: NodeStateNotSaved}
      - eval_time: 300s
        alertname: NodeStateNotSaved
        exp_alerts:
          - exp_labels: {instance: a, job: x, severity: warning, priority: P2, component: node}
            exp_annotations:
              summary: "a: the exporter cannot save its state"
      - {eval_time: 12m, alertname: NodeStateNotSaved}

  - name: "NodeMemoryNearLimit: a has a PostgreSQL member and b a Redis node; c is none of the suite's machines, and d has an alert
      of the installation"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_member_info{host="a",namespace="db"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{node="b:6379"}', values: 1x40}
      - {series: 'sentinel_exporter_build_info{instance="d:10061"}', values: 1x40}
      - {series: 'ALERTS{alertname="NodeMemoryHighUtilization",alertstate="pending",instance="d:9100"}', values: 1x40}
      - {series: 'node_memory_MemTotal_bytes{instance="a:9100"}', values: 100x40}
      - {series: 'node_memory_MemAvailable_bytes{instance="a:9100"}', values: 1x40}
      - {series: 'node_memory_MemTotal_bytes{instance="b:9100"}', values: 100x40}
      - {series: 'node_memory_MemAvailable_bytes{instance="b:9100"}', values: 1x40}
      - {series: 'node_memory_MemTotal_bytes{instance="c:9100"}', values: 100x40}
      - {series: 'node_memory_MemAvailable_bytes{instance="c:9100"}', values: 1x40}
      - {series: 'node_memory_MemTotal_bytes{instance="d:9100"}', values: 100x40}
      - {series: 'node_memory_MemAvailable_bytes{instance="d:9100"}', values: 1x40}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (instance) (ALERTS{alertname="NodeMemoryNearLimit"})'
        exp_samples: [{labels: '{instance="a:9100"}', value: 1}, {labels: '{instance="b:9100"}', value: 1}]

  - name: "NodeDiskNearLimit: the installation reports that /data is full, and an unrelated error of /wal"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_build_info{instance="a:10061"}', values: 1x40}
      - {series: 'ALERTS{alertname="NodeFilesystemAlmostOutOfSpace",instance="a:9100",mountpoint="/data"}', values: 1x40}
      - {series: 'ALERTS{alertname="HostFilesystemDeviceError",instance="a:9100",mountpoint="/wal"}', values: 1x40}
      - {series: 'node_filesystem_size_bytes{instance="a:9100",mountpoint="/data"}', values: 100x40}
      - {series: 'node_filesystem_free_bytes{instance="a:9100",mountpoint="/data"}', values: 1x40}
      - {series: 'node_filesystem_avail_bytes{instance="a:9100",mountpoint="/data"}', values: 1x40}
      - {series: 'node_filesystem_size_bytes{instance="a:9100",mountpoint="/wal"}', values: 100x40}
      - {series: 'node_filesystem_free_bytes{instance="a:9100",mountpoint="/wal"}', values: 1x40}
      - {series: 'node_filesystem_avail_bytes{instance="a:9100",mountpoint="/wal"}', values: 1x40}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count by (mountpoint) (ALERTS{alertname="NodeDiskNearLimit"})'
        exp_samples: [{labels: '{mountpoint="/wal"}', value: 1}]

  - name: "NodeDiskNearLimit: the machine of Prometheus, as Debian and Compose name it; other teams' machines are quiet"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_build_info{instance="10.0.0.9:10062"}', values: 1x40}
      - {series: 'node_filesystem_size_bytes{instance="localhost:9100"}', values: 100x40}
      - {series: 'node_filesystem_free_bytes{instance="localhost:9100"}', values: 1x40}
      - {series: 'node_filesystem_avail_bytes{instance="localhost:9100"}', values: 1x40}
      - {series: 'node_filesystem_size_bytes{instance="node-exporter:9100"}', values: 100x40}
      - {series: 'node_filesystem_free_bytes{instance="node-exporter:9100"}', values: 1x40}
      - {series: 'node_filesystem_avail_bytes{instance="node-exporter:9100"}', values: 1x40}
      - {series: 'node_filesystem_size_bytes{instance="localhost:9100",team="search"}', values: 100x40}
      - {series: 'node_filesystem_free_bytes{instance="localhost:9100",team="search"}', values: 1x40}
      - {series: 'node_filesystem_avail_bytes{instance="localhost:9100",team="search"}', values: 1x40}
      - {series: 'node_filesystem_size_bytes{instance="search1:9100"}', values: 100x40}
      - {series: 'node_filesystem_free_bytes{instance="search1:9100"}', values: 1x40}
      - {series: 'node_filesystem_avail_bytes{instance="search1:9100"}', values: 1x40}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count by (instance) (ALERTS{alertname="NodeDiskNearLimit"})'
        exp_samples: [{labels: '{instance="localhost:9100"}', value: 1}, {labels: '{instance="node-exporter:9100"}', value: 1}]

  - name: "NodeMetricsMissing: fires after 15 min with only a foreign machine, for two observers once; resolves when the
      missing node_exporter starts"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_build_info{instance="a:10061"}', values: 1x100}
      - {series: 'sentinel_exporter_build_info{instance="b:10061"}', values: 1x100}
      - {series: 'node_memory_MemTotal_bytes{instance="foreign:9100"}', values: 100x100}
      - {series: 'node_memory_MemTotal_bytes{instance="localhost:9100"}', values: _x72 100x28}
    alert_rule_test:
      - {eval_time: 14m, alertname: NodeMetricsMissing}
      - eval_time: 16m
        alertname: NodeMetricsMissing
        exp_alerts:
          - exp_labels: {severity: info, priority: P3, component: node}
            exp_annotations:
              summary: The disk and memory alerts cover no machine
      - {eval_time: 23m, alertname: NodeMetricsMissing}
