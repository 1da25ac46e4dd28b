"""Exporters may use one name for different targets. `apart` of rewrite.py keeps those from overruling each other."""
from rule_compiler.dates import firing

# The clusters and deployments that an exporter has only on its own machine, where nothing responds.
ONLY_DEAD_LOCAL_SERVERS = "sentinel_exporter_local_servers_up == 0"


def overruled_without_proof(service: str, label: str, only_dead_local_servers: str = ONLY_DEAD_LOCAL_SERVERS) -> str:
    """The names whose service is up for one exporter, while another has a dead server, which cannot show that it is a different one.
    Either that server is on the exporter's own machine, so that no broken path explains the difference, or the conflict is known."""
    up = f'ha_service_up{{service="{service}"}}'
    return f"""
        group by ({label}) (label_join((
          ha_look_interval_seconds{{service="{service}"}} unless {up} == 1 and on (job, instance, scope) {only_dead_local_servers}
          or {up} == 0 and on (scope) label_join({firing("ServiceNameConflict")}, "scope", "", "{label}")
        ) and on (scope) {up} == 1, "{label}", "", "scope"))"""


def seen_by(failing: str, healthy: str, arguments: str = "") -> str:
    """The end of a summary: the exporter that sees the fault, if another one has a healthy namesake. Both queries take the arguments."""
    query = " ".join(filter(None, (f'printf "group by (instance) ({failing} and on () {healthy})"', arguments, arguments)))
    return "{{ with " + query + ' | query | sortByLabel "instance" }}; seen by {{ first . | label "instance" }}{{ end }}'
