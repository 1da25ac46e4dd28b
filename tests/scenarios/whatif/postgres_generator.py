"""Generates Patroni clusters. The settings come from the manuals of Patroni, PostgreSQL, etcd and HAProxy.

A seed gives another set-up if PATH has Consul or Patroni 4, which Debian 12 lacks. No member gets a script in its own
patroni.yml, such as pre_promote, because Patroni does not publish that file and no forecast can cover it.
"""
import json
import random
import shutil
import time
from dataclasses import dataclass, field, replace
from typing import Sequence, TypeVar

import postgres_faults as faults
import whatif
from rig.machines import Machine, Network
from rig.patroni import SHORT_TIMEOUTS, Cluster, merged
from rig.postgres import Settings
from rig.waiting import execute, until
from trial import Setup

T = TypeVar("T")

RPO_SECONDS = 10
DISCOVERY_SECONDS = 12  # An exporter that has just started needs one poll of each kind.


@dataclass
class Topology:
    members: Sequence[str]
    store: Sequence[str]
    sites: dict[str, Sequence[str]] = field(default_factory=dict)


TWO = ("db1", "db2")
THREE = ("db1", "db2", "db3")
SITES: dict[str, Sequence[str]] = {"paris": ("db1", "db2", "proxy"), "lyon": ("db3",)}
TOPOLOGIES = (
    (8, Topology(THREE, THREE)),
    (2, Topology(THREE, ("store1", "store2", "store3"))),
    (1, Topology(THREE, ("store1",))),
    (3, Topology(TWO, (*TWO, "store1"))),
    (1, Topology(TWO, TWO)),
    (2, Topology(THREE, ("db1", "db3", "store1"), SITES)),
    (1, Topology(THREE, THREE, SITES)),
)
TIMEOUTS = (
    (6, SHORT_TIMEOUTS),
    (2, {"ttl": 20, "loop_wait": 10, "retry_timeout": 5}),
    (2, {"ttl": 30, "loop_wait": 10, "retry_timeout": 10}),
    (1, {"ttl": 45, "loop_wait": 4, "retry_timeout": 20}),
)


def parameters(**values: object) -> Settings:
    return {"postgresql": {"parameters": values}}


def recovery(**values: object) -> Settings:
    return {"postgresql": {"recovery_conf": values}}


REPLICATION = (
    (8, {}),
    (4, {"synchronous_mode": True}),
    (2, {"synchronous_mode": True, "synchronous_mode_strict": True}),
    (1, {"synchronous_mode": True, "synchronous_node_count": 2}),
    (2, {"synchronous_mode": "quorum"}),
    (1, parameters(synchronous_standby_names="*")),
    (1, parameters(synchronous_standby_names="ANY 1 (db1, db2, db3)")),
    (1, parameters(synchronous_standby_names="db1, db2")),
)
OPTIONS = (
    {"failsafe_mode": True},
    {"check_timeline": True},
    {"maximum_lag_on_failover": 0},
    {"maximum_lag_on_failover": 100_000_000},
    {"maximum_lag_on_syncnode": 100_000},
    {"primary_start_timeout": 0},
    {"primary_stop_timeout": 10},
    {"primary_race_backoff": 20},
    {"member_slots_ttl": 0},
    {"max_timelines_history": 1},
    {"slots": {"archive": {"type": "physical"}}},
    {"postgresql": {"use_slots": False}},
    {"postgresql": {"use_pg_rewind": False}},
    {"postgresql": {"pre_promote": "sleep 40"}},
    parameters(synchronous_commit="remote_apply"),
    parameters(synchronous_commit="remote_write"),
    parameters(synchronous_commit="off"),
    parameters(wal_sender_timeout="5s", wal_receiver_timeout="5s", wal_receiver_status_interval="1s"),
    parameters(wal_sender_timeout="0"),
    parameters(wal_retrieve_retry_interval="30s"),
    parameters(hot_standby_feedback="on"),
    parameters(archive_mode="on", archive_command="false"),
    parameters(archive_mode="on", archive_command="sleep 20"),
    recovery(restore_command="sleep 1; false"),
)
STANDBY_OPTIONS = (
    (12, {}),
    (2, {"tags": {"nofailover": True}}),
    (1, {"tags": {"nosync": True}}),
    (1, {"tags": {"noloadbalance": True}}),
    (1, {"tags": {"failover_priority": 0}}),
    (1, {"tags": {"failover_priority": 5}}),
    (2, {"tags": {"replicatefrom": "db2"}}),
    (1, {"watchdog": {"mode": "required", "device": "/nonexistent"}}),
    (1, recovery(recovery_min_apply_delay="1h")),
    (1, {"tags": {"nofailover": True, "nosync": True}, **recovery(recovery_min_apply_delay="1h")}),
)
NEWER_THAN_PATRONI_3_0 = ("quorum", "failover_priority", "primary_race_backoff", "member_slots_ttl")
ELECTION_TIMEOUTS_SECONDS = ((3, 1), (3, 2), (2, 5))
CHECK_INTERVALS_SECONDS = ((4, 3), (1, 2), (1, 15))
FAULTS = (
    (14, None),
    (3, faults.standby_off),
    (2, faults.standby_rebooted),
    (3, faults.store_server_stopped),
    (3, faults.patroni_stopped),
    (1, faults.replay_paused),
    (2, faults.receiver_frozen),
    (1, faults.cluster_paused),
    (2, faults.switched_over),
    (1, faults.timeouts_raised),
    (1, faults.restart_pending),
    (1, faults.server_disabled),
)


def draw(rng: random.Random, weighted: Sequence[tuple[int, T]]) -> T:
    return rng.choices([value for _, value in weighted], [weight for weight, _ in weighted])[0]


def compact(settings: Settings) -> str:
    return json.dumps(settings).replace('"', "")


def draw_cluster(rng: random.Random, network: Network, topology: Topology, patroni_version: str) -> Cluster:
    def supported(settings: Settings) -> Settings:
        is_too_new = patroni_version < "4" and any(word in compact(settings) for word in NEWER_THAN_PATRONI_3_0)
        return {} if is_too_new else settings

    proxies: Sequence[str] = draw(rng, ((5, ()), (3, ("proxy",)), (1, ("db2",)), (3, topology.members)))
    for name in dict.fromkeys([*topology.members, *topology.store, *proxies]):
        network.machine(name, "postgres")
    settings = merged(draw(rng, TIMEOUTS), supported(draw(rng, REPLICATION)))
    for option in rng.sample(OPTIONS, rng.choice((0, 1, 2, 4))):
        settings = merged(settings, supported(option))
    return Cluster(members=[network.machines[name] for name in topology.members],
                   store=[network.machines[name] for name in topology.store],
                   uses_consul=rng.random() < 0.2 and shutil.which("consul") is not None,
                   uses_host_names=rng.random() < 0.3,
                   settings=settings,
                   local_settings={topology.members[-1]: supported(draw(rng, STANDBY_OPTIONS))},
                   election_timeout_seconds=draw(rng, ELECTION_TIMEOUTS_SECONDS),
                   proxies=[network.machines[name] for name in proxies],
                   check_interval_seconds=draw(rng, CHECK_INTERVALS_SECONDS))


def describe(cluster: Cluster, topology: Topology, patroni_version: str) -> list[str]:
    def names(machines: Sequence[Machine]) -> str:
        return " ".join(machine.name for machine in machines)
    store = "Consul" if cluster.uses_consul else "etcd"
    parts = [f"Patroni {patroni_version} on {names(cluster.members)}",
             f"{store} (election timeout {cluster.election_timeout_seconds} s) on {names(cluster.store)}"]
    if topology.sites:
        parts.append("sites " + compact(topology.sites))
    if cluster.proxies:
        parts.append(f"HAProxy (inter {cluster.check_interval_seconds}s) on {names(cluster.proxies)}")
    parts.append(compact(cluster.settings))
    return parts + [f"{name} {compact(settings)}" for name, settings in cluster.local_settings.items() if settings]


def site_entries(cluster: Cluster, topology: Topology) -> list[Settings]:
    """Each site gets its own members and store servers. A store server on neither site appears in both."""
    entries = []
    for site in topology.sites:
        elsewhere = [name for other, names in topology.sites.items() if other != site for name in names]
        part = replace(cluster, members=[m for m in cluster.members if m.name not in elsewhere],
                       store=[m for m in cluster.store if m.name not in elsewhere])
        entries.append(part.exporter_entry() | {"site": site})
    return entries or [cluster.exporter_entry()]


def omit_something(rng: random.Random, config: Settings) -> str:
    """Leaves out a key or a right that the manual asks for."""
    what = rng.choice(("pg_monitor", "store", "two etcd endpoints", "haproxy"))
    for entry in config["clusters"]:
        if what == "pg_monitor":
            config["defaults"]["user"] = "visitor"
        elif what == "haproxy":
            entry.pop("haproxy", None)
        elif what == "store" or "etcd" not in entry:
            entry.pop("etcd", None)
            entry.pop("store_servers", None)
        else:
            del entry["etcd"]["endpoints"][1:]
    return f"exporter without {what}"


def draw_target(rng: random.Random, network: Network, cluster: Cluster,
                topology: Topology) -> tuple[str, list[Machine]]:
    if topology.sites and rng.random() < 0.6:
        site = rng.choice(list(topology.sites))
        return site, [network.machines[name] for name in topology.sites[site] if name in network.machines]
    leader = cluster.leader()
    others = [machine for machine in network.machines.values() if machine.is_on and machine is not leader]
    victim = leader if rng.random() < 0.5 or not others else rng.choice(others)
    return rng.choice((victim.name, victim.address)), [victim]


def build(rng: random.Random, network: Network) -> Setup:
    topology = draw(rng, TOPOLOGIES)
    patroni_version = execute(["patroni", "--version"]).split()[-1]
    cluster = draw_cluster(rng, network, topology, patroni_version)
    description = describe(cluster, topology, patroni_version)
    rto_seconds = cluster.settings["ttl"] + cluster.settings["loop_wait"] + 40
    config = {"defaults": {"user": "exporter"}, "clusters": site_entries(cluster, topology),
              "objectives": {"rto": f"{rto_seconds}s", "rpo": f"{RPO_SECONDS}s"}}
    fully_configured = rng.random() < 0.88
    if not fully_configured:
        description.append(omit_something(rng, config))
    print("; ".join(description), flush=True)

    cluster.start()
    exporter = whatif.start_exporter(network, "postgres-ha", config)
    client = cluster.client()
    time.sleep(max(DISCOVERY_SECONDS, 2 * cluster.settings["loop_wait"]))
    until("the client writes", client.is_steady, 60)
    fault = draw(rng, FAULTS)
    if fault and faults.applies(fault, cluster):
        age_seconds = rng.choice((3, 8, 25))
        description.append(f"{fault(cluster, rng)} ({age_seconds} s before)")
        print(description[-1], flush=True)
        time.sleep(age_seconds)
        until("the client writes in the degraded state", client.is_steady, 60)
    target, victims = draw_target(rng, network, cluster, topology)
    description.append("roles " + compact(cluster.roles()))
    # Without its store, Patroni tries each server several times, so a demotion can come long after the lock's ttl.
    timeout_seconds = max(cluster.settings["ttl"], 5 * cluster.settings["retry_timeout"])
    watch_seconds = timeout_seconds + 2 * cluster.settings["loop_wait"] + 10
    is_recovering = fault in (faults.standby_rebooted, faults.switched_over)
    return Setup("; ".join(description), target, victims, [exporter], client, watch_seconds, rto_seconds, RPO_SECONDS,
                 fully_configured, wait_seconds=45 if is_recovering else rng.choice((0, 10)))
