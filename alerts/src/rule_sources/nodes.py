"""The rules of alerts/nodes.yml."""
from rule_compiler.rule import HEALTH, P2, P3, Rule, RuleFile, alert, record, threshold, with_own

FILE = RuleFile(
    "nodes.yml", group="nodes", interval="1m", prefix="node", component="node", about="""
Alerts on the machines that the suite uses. README.md explains the conventions, and runbooks/ALERT.md what to do.

- Disk and memory alerts need node_exporter. They cover the machines whose host name or address in `instance` is that of an
  exporter, a PostgreSQL member or a Redis node, and the machine of Prometheus itself. The setting `node_selector` chooses others.
- They do not fire while the installation has a disk or memory alert of its own for the same instance and mount point.
- `site` is the external label of the Prometheus that scrapes the machine.
""")
# The hosts by which Prometheus scrapes its own machine: on Debian, and in a Compose project.
BESIDE_PROMETHEUS = "localhost|127.0.0.1|.::1.|node[-_]?exporter|host.docker.internal"


def host(series: str, label: str) -> str:
    return f'label_replace({series}, "host", "$1", "{label}", "(.+?)(:[0-9]+)?")'


def on_suite_machines(series: str, metric: str) -> str:
    """metric: one of those in `series`."""
    members = with_own("postgres_ha_member_info", "host")
    known = " or ".join((host("sentinel_exporter_build_info", "instance"), members, host("redis_sentinel_node_up", "node")))
    # Another team's Prometheus may send its own localhost to the same store, so these must be in an exporter's environment.
    local = f'{metric}{{instance=~"({BESIDE_PROMETHEUS})(:[0-9]+)?"}} and on () sentinel_exporter_build_info'
    return f"""max without (host) (
        {host(series, 'instance')} and on (ANY_ENVIRONMENT, host) ({known}) or ({series}) and on (instance) ({local}))"""


def unless_reported(expression: str, subject: str, same: str = "instance") -> str:
    """subject: a regular expression for a part of the names of an installation's own alerts."""
    return f'''{expression}
        unless on (ANY_ENVIRONMENT, {same}) ALERTS{{alertname=~"(?i)(node|host).*({subject}).*",component!="node"}}'''


def rules(all_selected: bool) -> list[Rule]:
    """all_selected: the settings choose the machines."""
    def chosen(series: str, metric: str = "node_memory_MemTotal_bytes") -> str:
        return series if all_selected else on_suite_machines(series, metric)

    unmatched = with_own('ha_unmatched_info{kind!="machine_without_server",exported_kind!="machine_without_server"}', "kind", "name")
    machines = with_own("ha_machine_has_server", "machine")
    machines_of_the_day = with_own("max_over_time(ha_machine_has_server[1d])", "machine")
    return [
        threshold("node:disk_used_objective_ratio", 0.85, "The share of a file system that may be in use.", recorded=True),
        threshold("node:memory_used_objective_ratio", 0.9, "The share of the memory that may be in use.", recorded=True),
        threshold("node:clock_offset_objective_seconds", 30,
                  "How far an exporter's clock may differ from that of Prometheus. A scrape may take 10 s.", recorded=True),
        record(
            "node:disk_used:ratio",
            why="""
                Calculated as df does: space that is reserved for root is neither used nor available. Read-only file
                systems and images are left out.""",
            expr=chosen("""
                (node_filesystem_size_bytes{fstype!~"tmpfs|ramfs|squashfs|iso9660|erofs|overlay"}
                  - node_filesystem_free_bytes)
                / (node_filesystem_size_bytes - node_filesystem_free_bytes + node_filesystem_avail_bytes)
                unless node_filesystem_readonly == 1""", "node_filesystem_size_bytes")),
        alert(
            "NodeDiskNearLimit", P2, for_="5m", site="",
            expr=unless_reported("max without (job) (node:disk_used:ratio) > scalar(node:disk_used_objective_ratio)",
                                 "(disk|filesystem).*(space|full|usage)", "instance, mountpoint"),
            summary="{{ $labels.instance }}: {{ $labels.mountpoint }} is {{ $value | humanizePercentage }} full",
            description="""
                When the disk is full, PostgreSQL stops, Redis refuses writes, and backups fail. Find out what has
                grown before you delete anything.""",
            dashboard=HEALTH),

        alert(
            "NodeMemoryNearLimit", P2, for_="5m", keep="5m", site="",
            why="It ends only after five minutes, because a use that swings around the limit is one fault.",
            expr=unless_reported(f"""
                max without (job) ({chosen("1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes")})
                > scalar(node:memory_used_objective_ratio)""", "outofmemory|memory.*(high|low|usage|util)"),
            summary="{{ $labels.instance }}: {{ $value | humanizePercentage }} of its memory is in use",
            description="Caches are not counted. When nothing is left, the kernel kills a process, often the database.",
            dashboard=HEALTH),

        alert(
            "NodeMetricsMissing", P2 if all_selected else P3, for_="15m", site="",
            why="It is a ticket if the settings choose the machines. Otherwise the installation may have no use for these alerts.",
            expr=f"absent({chosen('node_memory_MemTotal_bytes')}) and on () sentinel_exporter_build_info",
            summary="The disk and memory alerts cover no machine",
            description="""
                Prometheus has no series of node_exporter for the suite's machines, so a full disk would raise no alert. Start
                node_exporter, or choose the machines with the setting node_selector.""",
            dashboard=HEALTH),

        alert(
            "NodeClockOffset", P2, for_="5m", site="",
            why="One alert for all exporters on a machine.",
            # The label `job` takes the address, because two exporters of one job would have equal labels without their ports.
            expr="""
                max without (job) (label_replace(
                  label_join(abs(sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)), "job", "", "job", "instance"),
                  "instance", "$1", "instance", "(.+):[0-9]+"))
                > scalar(node:clock_offset_objective_seconds)""",
            summary="{{ $labels.instance }}: its clock and that of Prometheus differ by {{ $value | humanizeDuration }}",
            description="""
                The alert rules compensate for that, but reported times, logs and schedules are wrong. Check the time service of
                both machines.""",
            dashboard=HEALTH),

        alert(
            "NodeStateNotSaved", P2, for_="5m", site="",
            expr="sentinel_exporter_state_directory_writable == 0",
            summary="{{ $labels.instance }}: the exporter cannot save its state",
            description="""
                A restart would lose the recorded outages, failovers and data losses. The directory in --state.dir is
                not writable, the disk is full, or a second exporter uses it.""",
            dashboard=HEALTH),

        alert(
            "ConfigurationUnmatched", P2, for_="15m", site="",
            why="""
                Only Prometheus sees all exporters, so it decides whether a machine has a server. A machine whose exporter is
                down keeps its server for a day. A PostgreSQL site without a member has an alert of its own.""",
            expr=f"""
                max by (kind, name) ({unmatched}
                  unless on (job, instance) ha_cause_info{{cause="site_not_monitored"}})
                or max by (kind, name) (label_replace(label_replace(
                  {machines} unless on (machine) {machines_of_the_day} == 1,
                  "name", "$1", "machine", "(.+)"), "kind", "machine_without_server", "", ""))""",
            summary="The configuration does not match {{ $labels.name }}: {{ $labels.kind }}",
            description="""
                A server may be unmonitored, and sentinelctl whatif cannot tell what a failure would affect. Correct the keys
                machines or sites. The exporter's --check-config=connect names the remedy.""",
            dashboard=HEALTH),
    ]
