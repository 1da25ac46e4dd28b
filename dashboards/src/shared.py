"""Definitions that the three dashboards share: value mappings for states, links, variables and annotations."""
from grafana import BROKEN, CALM, EVENT, ORANGE, RED, UNKNOWN, WORKS, YELLOW, Column, Json, annotation, link, renamed, setting, words
from layout import OF_SERVICES, needing
from past import change_times

# alerts/links.yml defines where the runbooks are published.
RUNBOOKS = "${runbooks}runbooks"
HERE = "${__url_time_range}&${datasource:queryparam}&${scope:queryparam}"
TO_FAILOVER = link("Failover", f"/d/sentinel-failover?{HERE}")
TO_COMPONENTS = link("Component Health", f"/d/sentinel-component-health?{HERE}")

UP_DOWN = words({"0": ("DOWN", BROKEN), "1": ("UP", WORKS), "-1": ("UNKNOWN", UNKNOWN)})
STATE = words({"0": ("DOWN", BROKEN), "1": ("UP", CALM), "-1": ("UNKNOWN", UNKNOWN)})
HISTORY = words({"0": ("UP", WORKS), "1": ("brief outage", EVENT), "2": ("DOWN", BROKEN)})
NOT_DOWN = {"0": ("-", CALM)}
PRIORITY = words({"DOWN": ("DOWN", BROKEN), "P0": ("P0", RED), "P1": ("P1", ORANGE), "P2": ("P2", YELLOW),
                  "P0 soon": ("P0 soon", ORANGE), "P1 soon": ("P1 soon", ORANGE), "UNKNOWN": ("UNKNOWN", UNKNOWN)})
PIHOLE = words({
    "ok": ("up", CALM), "api_dead_dns_alive": ("up, API down", YELLOW),
    "api_denied": ("up, API denied", YELLOW), "blocking_off": ("blocking off", ORANGE),
    "filtering_broken": ("blocking broken", RED), "upstream_dead": ("upstream down", RED),
    "dns_dead_api_alive": ("DNS down", RED), "dns_dead": ("DNS down", RED), "hung": ("hung", RED),
    "stopped": ("stopped", RED), "host_down": ("host down", RED), "rate_limited": ("router rate-limited", RED),
    "unknown": ("UNKNOWN", UNKNOWN)})
# The display names of the label `what`, which has the service and its scope.
NAMES = {"postgres (.+)": "PostgreSQL $1", "postgres_clients (.+)": "Blocked clients of $1", "redis (.+)": "Redis $1",
         "site all(.*)": "Users$1", "dns all": "DNS", "dns_route (.+)": "DNS route $1"}
SERVICE_NAMES = renamed(NAMES)
# In a table as wide as the page, an equal share would cut off the name of the database.
WIDE_SERVICE = Column("what", "Service", 340, mappings=SERVICE_NAMES, keeps_width=True)


def _named(series: str) -> str:
    """Writes the display name into the label `what`, because an annotation has no mappings."""
    series = f'label_join({series}, "what", " ", "service", "scope")'
    for pattern, name in NAMES.items():
        series = f'label_replace({series}, "what", "{name}", "what", "{pattern}")'
    return series


# boards.py adds the variables that depend on the settings.
VARIABLES = [setting("runbooks", "label_values(sentinel:links, runbooks)")]
ANNOTATIONS = needing(OF_SERVICES, annotation("Failovers", ORANGE, _named(change_times()), "{{what}}", "{{kind}} from {{from}} to {{to}}"))
LINKS: list[Json] = [
    {"title": "Sentinel", "type": "dashboards", "tags": ["sentinel-exporters"], "asDropdown": False,
     "includeVars": True, "keepTime": True, "targetBlank": False, "icon": "external link", "tooltip": "", "url": ""},
    {"title": "Runbooks", "type": "link", "url": RUNBOOKS, "tags": [], "asDropdown": False, "includeVars": False,
     "keepTime": False, "targetBlank": True, "icon": "doc", "tooltip": "One runbook for each alert"}]
