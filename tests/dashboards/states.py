"""Compares the states that the exporters can report with those for which the dashboards have a word."""
import re

import scenario
import structure
import viewer

# The exporter measures these after the outage has ended, so they are no part of its duration.
AFTER_THE_OUTAGE = {"reconfigure", "demote"}


def on_pages(metric, label):
    """Returns the values of a label on the golden pages, which have a series for each possible one."""
    return {re.search(rf'\b{label}="(\w+)"', labels)[1] for _, name, labels, _ in scenario.golden_pages() if name == metric}


def in_source(path, start, end, pattern=r'"(\w+)"'):
    text = (structure.ROOT / path).read_text()
    return set(re.findall(pattern, text[text.index(start):].partition(end)[0]))


def with_words(panel, heading):
    """Returns the values that have a word and a colour in a column."""
    column = next(one for one in panel["fieldConfig"]["overrides"] if one["matcher"]["options"] == heading)
    mappings = next(one["value"] for one in column["properties"] if one["id"] == "mappings")
    return {value for one in mappings if one["type"] == "value" for value, shown in one["options"].items() if shown["text"] and shown["color"]}


def selected(panel, label):
    """Returns the values of a label that the queries of a panel ask for, each to give it a rank or a row."""
    matches = re.findall(rf'[{{,]{label}=~?"([\w|]+)"', " ".join(query["expr"] for query in panel["targets"]))
    return {value for match in matches for value in match.split("|")}


def faults(boards):
    overview, failover, health = (viewer.parts_of(next(one for one in boards if one["uid"] == uid)) for uid in structure.UIDS)
    piholes = on_pages("pihole_state", "state") | {"unknown"}
    services = on_pages("ha_look_interval_seconds", "service")
    pairs = {
        "DNS health": (piholes, with_words(overview["DNS health"], "State")),
        "Pi-holes": (piholes, with_words(health["Pi-holes"], "State")),
        "PostgreSQL members": (on_pages("postgres_ha_member_state", "state"), with_words(health["PostgreSQL members"], "State")),
        "Failover events, Type": (on_pages("ha_failovers_total", "kind"), with_words(failover["Failover events"], "Type")),
        "Failover events, Service": (on_pages("ha_failovers_total", "service"), with_words(failover["Failover events"], "Service")),
        "Availability history": (services, selected(failover["Availability history"], "service")),
        "Failover readiness": (in_source("common/verdict/report.cc", "AfterName(After", "\n}"), selected(overview["Failover readiness"], "after")),
        # A note leaves a service up, and a harmless difference has no series.
        "Service status": (in_source("common/verdict/cause.cc", "FaultLevelName(", "\n}") - {"note"}, selected(overview["Service status"], "cause_level")),
        "Differences": (in_source("common/forecast/differences.cc", "EffectName(DifferenceEffect", "\n}") - {"harmless"},
                        selected(health["Differences from the active server"], "effect")),
        "Recovery points": (in_source("exporters/backup-status/page/show_backup.cc", '{std::pair("backup"', "})"),
                            selected(health["Recovery points"], "from")),
        "PostgreSQL's phases": (in_source("exporters/postgres-ha/verdict/diagnosis/failover_phases.cc", "auto add", "\n}", r'add\("(\w+)"'),
                                selected(failover["PostgreSQL: phases of the last failover"], "phase")),
        "Redis' phases": (in_source("exporters/redis-sentinel/verdict/failover/failover_phases.cc", "kFailoverPhases =", ";") - AFTER_THE_OUTAGE,
                          selected(failover["Redis: phases of the last failover"], "phase"))}
    for name, (reported, shown) in pairs.items():
        yield from (f"{name}: the state {state} has no word or colour" for state in sorted(reported - shown))
        yield from (f"{name}: no exporter reports the state {state}" for state in sorted(shown - reported))
