"""The two Alertmanagers of packaging/compose, with the test in the place of Prometheus."""
import datetime
import json
import pathlib
import urllib.request

from rig.compose_example import ADDRESSES, Example
from rig.waiting import http, without_proxy


def start_cluster(network, name, hosts, without_flag=""):
    """Returns the machines of one or two hosts. They notify the path `name` at port 9999 of the observer."""
    webhook = f"http://observer:9999/{name}"
    on_premise, cloud = [*hosts, None][:2]
    machines = []
    for site, address in zip(ADDRESSES, hosts):
        machine = network.machine(f"{name}-{site}", address=address)
        home = pathlib.Path(machine.directory)
        example = Example(home / "clone", site, PAGE_URL=webhook, TICKET_URL=webhook, ON_PREMISE_ADDRESS=on_premise, CLOUD_ADDRESS=cloud,
                          POSTGRES_EXPORTER_PASSWORD="not-a-real-one", **({} if cloud else {"CLOUD_PUBLIC_ADDRESS": None}))
        example.run_setup(home)
        machine.add_service("alertmanager", example.alertmanager_command(home, without_flag))
        machines.append(machine)
    return machines


def is_in_cluster(address, size=2):
    cluster = json.loads(http(f"http://{address}:9093/api/v2/status"))["cluster"]
    return cluster["status"] == "ready" and len(cluster["peers"]) == size


def has_nothing_to_send(address):
    return "\nalertmanager_dispatcher_aggregation_groups 0\n" in http(f"http://{address}:9093/metrics")


def send_alerts(addresses, label_sets, began, ends):
    alerts = [{"labels": labels, "startsAt": began.isoformat(), "endsAt": ends.isoformat()} for labels in label_sets]
    for address in addresses:
        request = urllib.request.Request(f"http://{address}:9093/api/v2/alerts", json.dumps(alerts).encode(),
                                         {"Content-Type": "application/json"})
        without_proxy().open(request, timeout=30).close()


def now():
    return datetime.datetime.now(datetime.timezone.utc)
