"""The pages that each transition must send, and what it may show on the way.

A new recording may contain a cause or advice that the last one missed. List it only if it is true at that moment, or if it does
no harm to an operator who acts on it at once.
"""
from typing import NamedTuple


class Threshold(NamedTuple):
    """An alert that pages if an outage of the service lasts longer than this. It is the only page that may depend on the phase."""
    alert: str
    service: str
    seconds: float


class Expected(NamedTuple):
    causes: set[str]
    pages: tuple[str, ...] = ()
    thresholds: tuple[Threshold, ...] = ()
    advice: tuple[str, ...] = ()  # Patterns for the beginning of advice that has a risky word, but is right here.


# This advice has a risky word, but is harmless or begins with the check that makes it so.
SAFE_ADVICE = (
    r"Check on its host whether it runs, and start it if it does not\.$",  # This is a Sentinel, which has no data.
    r"Check its data files as the runbook describes before you start it",
    r"Request \S+ from another network\. If that fails too, repair \S+\. Point DNS to \S+ only if \S+ accepts writes\.",
    r"Flush the cache of each resolver that still points to",
    r"Start its DNS server \(pihole-FTL on a Pi-hole\)\. If it is running, read its log, and check the firewall\.$",
    r"Check that its machine is up, and check the firewall\. On a Pi-hole, run dig pi\.hole @127\.0\.0\.1 there\. If that fails too, kill",
)
# The causes of each pair exclude each other.
CONTRADICTIONS = (("only_by_hand", "about_to_take_over"), ("nobody_takes_over", "about_to_take_over"),
                  ("second_master", "not_running"))

POSTGRES_SERVER = {"refused", "starting", "unreachable"}
STANDBY = POSTGRES_SERVER | {"not_running", "few_members", "no_candidate", "site_without_standby", "read_port_astray",
                             "proxy_mismatch"}
NEW_LEADER = STANDBY | {"write_port_astray", "about_to_take_over", "shut_down", "no_leader"}
DISCOVERY = {"site_not_monitored"}
ALONE = POSTGRES_SERVER | {"successor_unknown", "nobody_takes_over", "about_to_take_over", "shut_down", "no_leader"}
SILENT_SITE = {"silent", "unreachable", "site_silent", "only_by_hand", "etcd_silent", "etcd_member_silent", "etcd_unreachable",
               "target_silent", "new_sessions_unknown", "successor_unknown", "site_without_standby", "connect_timeout"}
RETURNING_SITE = {"refused", "starting", "no_leader", "about_to_take_over"}
# etcd may be the first server of a site to fall silent, and the first to respond again. No other site was promoted here.
START_ETCD = (r"Start etcd, or repair the network path to it\.$",)

REPLICA = {"node_silent", "not_following", "unsynced_replica", "slow"}
MASTER = REPLICA | {"not_running", "shutdown"}
NEW_MASTER = MASTER | {"second_master", "also_announced", "sentinels_differ", "no_eligible_replica"}

PIHOLE = {"stopped", "api_closed", "dns_engine_dead"}
WEB_SERVER = {"connect_refused", "provider_check_fails", "site_fails"}
SITE_DOWN = Threshold("SiteDown", "site", 15)

EXPECTED = {
    "patroni/leader-killed": Expected(NEW_LEADER),
    "patroni/slow-promotion": Expected(NEW_LEADER),
    "patroni/switchover": Expected(NEW_LEADER),
    "patroni/leader-restarted": Expected(NEW_LEADER),
    "patroni/leader-rebooted": Expected(NEW_LEADER),
    "patroni/standbys-restarted": Expected(STANDBY),
    "patroni/etcd-restarted": Expected({"etcd_member_ill", "etcd_member_silent"}),
    "patroni/exporter-restarted": Expected(DISCOVERY),
    "patroni/exporter-started-in-failover": Expected(NEW_LEADER | DISCOVERY | {"successor_unknown"}),
    "single-postgres/restarted": Expected(ALONE),
    "single-postgres/crashed": Expected(ALONE),

    "sentinel/master-killed": Expected(NEW_MASTER),
    "sentinel/slow-promotion": Expected(NEW_MASTER),
    # The former master accepts writes until a Sentinel demotes it, and those are lost.
    "sentinel/switchover": Expected(NEW_MASTER, ("RedisWritesLost",)),
    "sentinel/master-restarted": Expected(MASTER),
    "sentinel/replicas-restarted": Expected(REPLICA),
    "sentinel/sentinels-restarted": Expected({"sentinel_missing", "no_events"}),
    "sentinel/exporter-restarted": Expected(set()),
    "sentinel/exporter-started-in-failover": Expected(NEW_MASTER),
    "single-redis/restarted": Expected({"slow", "shutdown", "not_running", "loading", "unexplained"},
                                       advice=(r"Start Redis there\. If it already runs, check bind, port and the firewall\.$",)),

    "pihole/one-restarted": Expected(PIHOLE),
    "pihole/rolling-restart": Expected(PIHOLE),
    "pihole/all-restarted": Expected(PIHOLE | {"several_down", "no_dns"}),
    "pihole/one-stalled": Expected({"hung", "dns_dead", "api_silent", "dns_engine_dead"}),  # The API may be polled first.
    "pihole/gravity-updated": Expected({"not_blocking"}),
    "pihole/exporter-restarted": Expected({"outage_unnoticed"}),  # That holds until the first poll has ended.

    "site/web-server-restarted": Expected(WEB_SERVER),
    "site/web-server-restarted-slowly": Expected(WEB_SERVER, thresholds=(SITE_DOWN,)),
    "site/standby-restarted": Expected({"connect_refused", "standby_not_ready"}),
    "site/exporter-restarted": Expected(set()),
    "site/site-lost": Expected(WEB_SERVER, ("SiteDown",)),
    "site/dns-moved": Expected(set()),

    "two-sites/link-restarted": Expected(SILENT_SITE, advice=START_ETCD),
    "two-sites/link-cut": Expected(SILENT_SITE | {"data_old"}, ("SiteLinkDown",), advice=START_ETCD),
    "two-sites/site-without-power": Expected(SILENT_SITE | RETURNING_SITE | WEB_SERVER, ("PostgresPromoteByHand", "SiteDown")),

    "backup/written-in-place": Expected(set()),
    "backup/written-and-renamed": Expected(set()),
    "backup/exporter-restarted": Expected(set()),
}
