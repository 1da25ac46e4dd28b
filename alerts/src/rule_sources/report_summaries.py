"""The table from which sentinelctl words alerts in its reports, because it cannot evaluate the conditions of a template.

A name in this file stands for all alerts whose name ends with it. A text leaves out the alert's subject, which the report adds.
"""
import json
import re
from collections.abc import Sequence
from typing import NamedTuple

from rule_compiler.rule import Alert


class Row(NamedTuple):
    alert: str
    text: str
    value: str = "kAny"  # An AlertValue of exporters/sentinelctl/reports/summary.cc.


# The value of these alerts is how long the fault had lasted when the alert began, which misleads in a later report.
WITH_AGE = (
    "BackupMissed", "BackupNeverSucceeded", "PiholeConfigDrift", "PostgresArchiverFailing", "PostgresClientsBlocked",
    "PostgresNoLeader", "PostgresReadRouteDown", "PostgresSplitBrain", "PostgresWriteRouteDown", "PostgresWriteRouteReadOnly",
    "RedisCanaryFailing", "RedisSplitBrain", "RedisWriteRouteDown", "SiteLinkDown")
# The same, or its share of the last minutes, but the summary would be wrong or incomplete if only that were left out.
INSTEAD_OF_AGE = (
    Row("BackupDrillOverdue", "a successful drill is overdue"),
    Row("NobodyLooking", "the state of the service is unknown"),
    Row("OftenDown", "down repeatedly, at first for {{$value | humanizePercentage}} of the time", "kPositive"),
    Row("OftenDown", "down repeatedly"),
    Row("PiholeBlockingOff", "blocking is off"),
    Row("PostgresOldTransaction", "a transaction is open for too long"),
    Row("RedisNoMaster", "no writable master, or new clients fail"),
    Row("ServiceFailsOften", "fails repeatedly, at first for {{$value | humanizePercentage}} of the time", "kPositive"),
    Row("ServiceFailsOften", "fails repeatedly"),
    Row("SiteDown", "the site is down"),
    Row("SiteMetricsStale", "{{$labels.site}}: no metrics arrive"))

# The summary of these alerts has a condition before its first clause ends.
WITH_CONDITIONS = (
    "BackupCopiesLate", "BackupPlaceUnreadable", "BackupWalGap", "MonthBudgetBurning", "NeedsAttention",
    "PiholeApiDead", "PiholeListFailing", "PostgresDataLost", "PostgresDcsMemberDown", "PostgresFailover",
    "PostgresNoFailoverCandidate", "PostgresStandbyMissing",
    "RedisClientsNearLimit", "RedisDatasetReset", "RedisFailover", "RedisFailoverAborted", "RedisFailoverNotPossible",
    "RedisGhostSentinel", "RedisReplicaListWrong", "RedisReplicaMissing", "RedisSentinelMissing",
    "ServerCertificateExpiring", "SiteCertificateExpiring", "SiteCheckDown", "SiteCheckFailsOften", "SiteCheckUnknown",
    "SiteDependencyDown", "SiteFailoverUnexpected", "SiteProviderCheckMisleads", "SiteResolverDown", "SiteSlow",
    "SiteStandbyNotReady", "SiteUnreachable", "SiteVpnDown", "SitesDisagreeOnLeader", "SitesDown")
# The same, but a report cannot tell which branch applied, so the text must be true of each.
INSTEAD_OF_CONDITIONS = (
    Row("PiholesDown", "names do not resolve"),
    Row("PostgresDcsWithoutQuorum", "etcd has no quorum, or accepts no writes"),
    Row("PostgresDetailsHidden", "a member responds, but the exporter cannot open a new session", "kZero"),
    Row("PostgresDetailsHidden", "a member responds, but the exporter cannot read its statistics", "kPositive"),
    Row("PostgresDetailsHidden", "a member responds, but the exporter cannot read its statistics or open a new session"),
    Row("PostgresFailoverPaused", "Patroni is paused"),
    Row("PostgresPromoteByHand", "no member is known to accept writes, and there is no automatic failover"),
    Row("PostgresSiteWithoutStandby", "no member on site {{$labels.target_site}} follows the leader"),
    Row("PostgresTargetSilent", "{{$labels.target}}: no exporter can check {{$labels.collector}}"),
    Row("RedisDataMayBeLost", "lost data that may have been a cache, or was evicted"),
    Row("RedisWritesLost", "lost writes: at least {{$value}}"),
    Row("ServerCertificateExpiring", "{{$labels.tls_server}}: its TLS certificate expires soon, or has expired", "kUnknown"),
    Row("SiteCertificateExpiring", "a certificate expires soon, or has expired", "kUnknown"),
    Row("SiteFailoverUnexpected", "became the active site without a planned switchover", "kUnknown"),
    Row("SiteLost", "nothing there responds"),
    Row("SiteSlow", "{{$labels.check}} is slow", "kZero"),
    Row("SiteSlow", "responses are slow", "kUnknown"),
    Row("Weakened", "would no longer survive a single failure"))

# The conditions on the value that a row can express.
_CONDITIONS = {"kNegative": "if lt $value 0.0", "kOne": "if eq $value 1.0", "kPositive": "if gt $value 0.0"}
_SUBJECT = re.compile(
    r"^(?:The public name|{{ \$labels\.(?:scope|pg_cluster|master_name|pihole|target_site|backup|drill) }}(?:/{{[^}]*}})?): ")
_AGE = re.compile(r",? (?:for|by) (?:at least )?{{ \$value \| humanizeDuration }}.*")
_TIME_OF_DAY = re.compile(r" at {{ \(printf .*")


def _plain(summary: str, condition: str = "") -> str:
    """Returns the first clause of a summary, as it reads if only this condition holds and no query has a result."""
    text = ""
    branches: list[list[bool]] = []  # For each open block, whether each of its branches so far applies.
    for part in re.split(r"({{.*?}})", " ".join(summary.split())):
        action = part.strip("{}- ") if part.startswith("{{") else ""
        if action.startswith(("if ", "with ", "range ")):
            branches.append([action == condition])
        elif action.startswith("else"):
            branches[-1].append(action in ("else", f"else {condition}") and not any(branches[-1]))
        elif action == "end":
            branches.pop()
        elif all(block[-1] for block in branches):
            text += part
    clause = _TIME_OF_DAY.sub("", _SUBJECT.sub("", text))
    return clause.split(";")[0].strip(" .:")


def _derived(name: str, alerts: Sequence[Alert]) -> list[Row]:
    def text(condition: str = "") -> str:
        texts = {_plain(alert.summary, condition) for alert in alerts if alert.name.endswith(name)}
        if len(texts) != 1:
            raise SystemExit(f"{name}: report_summaries.py needs one summary for this name, but found {sorted(texts)}")
        return texts.pop()

    special = [Row(name, text(condition), value) for value, condition in _CONDITIONS.items() if text(condition) != text()]
    return [*special, Row(name, text())]


def _array(name: str, rows: Sequence[Row]) -> str:
    lines = [f'    {{"{row.alert}", {json.dumps(row.text)}, AlertValue::{row.value}}},\n' for row in rows]
    return f"constexpr PlainSummary {name}[] = {{\n{''.join(lines)}}};\n"


def table(alerts: Sequence[Alert]) -> str:
    """Returns C++. The first row that fits an alert applies."""
    ageless = [Row(name, _AGE.sub("", row.text), row.value) for name in WITH_AGE for row in _derived(name, alerts)]
    plain = [row for name in WITH_CONDITIONS for row in _derived(name, alerts)]
    return ("// Written by alerts/src/generate. Change the alert's summary or alerts/src/rule_sources/report_summaries.py instead.\n"
            + _array("kSummariesWithoutAge", [*INSTEAD_OF_AGE, *ageless])
            + _array("kPlainSummaries", [*INSTEAD_OF_CONDITIONS, *plain]))
