"""Shows that an alert would arrive: Prometheus reaches its targets and the Alertmanagers, and this host's Alertmanager its receivers."""
import datetime
import json
import re
import time
import urllib.request
from collections.abc import Callable
from typing import Optional

from env import PROMETHEUS_PORT, Env, Refusal

REQUEST_SECONDS = 5
WAIT_SECONDS = 60


def _request(url: str, body: Optional[object] = None) -> str:
    request = urllib.request.Request(url, None if body is None else json.dumps(body).encode(), {"Content-Type": "application/json"})
    # Docker hands its own proxy to containers, which cannot reach the host's address.
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=REQUEST_SECONDS) as response:
        return str(response.read().decode())


def _await(problem_of: Callable[[], str], server: str) -> str:
    """Waits until there is no problem, and otherwise returns the last one."""
    deadline = time.monotonic() + WAIT_SECONDS
    while True:
        try:
            problem = problem_of()
        except OSError as error:
            problem = f"{server} does not respond ({error}). Run `docker compose up -d` first."
        if not problem or time.monotonic() > deadline:
            return problem
        time.sleep(1)


def _unreached_targets(prometheus: str) -> str:
    targets = json.loads(_request(f"{prometheus}/api/v1/targets?state=active"))["data"]["activeTargets"]
    # No alert depends on the job `prometheus`, and the other host may use its project's Prometheus instead.
    down = [f"\n  {one['labels']['job']} at {one['labels']['instance']}: {one['lastError'] or 'not scraped yet'}"
            for one in targets if one["health"] != "up" and one["labels"]["job"] != "prometheus"]
    if not targets:
        return "Prometheus has no targets."
    return "Prometheus cannot scrape these targets. Start the other host, or open the firewall." + "".join(down) if down else ""


def _requests(alertmanager: str) -> tuple[float, float]:
    """Returns how many requests to receivers have succeeded and failed."""
    page = _request(f"{alertmanager}/metrics")
    total, failed = (sum(map(float, re.findall(rf"(?m)^alertmanager_notification_requests_{name}\S* (\S+)$", page)))
                     for name in ("total", "failed_total"))
    return total - failed, failed


def _is_unready(alertmanager: str) -> str:
    is_settling = json.loads(_request(f"{alertmanager}/api/v2/status"))["cluster"]["status"] == "settling"
    return "Alertmanager is still waiting for its peer." if is_settling else ""


def _undelivered(env: Env) -> str:
    alertmanager = f"http://{env['LISTEN_ADDRESS']}:9093"
    if problem := _await(lambda: _is_unready(alertmanager), alertmanager):
        return problem
    succeeded, failed = _requests(alertmanager)
    now = datetime.datetime.now(datetime.timezone.utc)
    # The time makes each test a new alert, because Alertmanager would not repeat the last one.
    _request(f"{alertmanager}/api/v2/alerts", [{
        "labels": {"alertname": "TestNotification", "site": env["SITE"], "sent": f"{now:%F %T} UTC"},
        "annotations": {"summary": f"This is a test from {env['SITE']}. Nothing has failed."},
        "endsAt": (now + datetime.timedelta(seconds=WAIT_SECONDS)).isoformat()}])
    alerts = json.loads(_request(f"{alertmanager}/api/v2/alerts?filter=alertname%3DTestNotification"))
    receivers = {receiver["name"] for alert in alerts for receiver in alert["receivers"]}
    if len(receivers) < 2:
        return "config/alertmanager.yml lacks the two routes of TestNotification. Take them from the example's own file."

    def problem_of() -> str:
        succeeded_now, failed_now = _requests(alertmanager)
        if failed_now == failed and succeeded_now >= succeeded + len(receivers):
            return ""
        lines = "\n".join(env.message(name, "check this URL") for name in ("PAGE_URL", "TICKET_URL"))
        return f"The test did not reach both receivers. `docker compose logs alertmanager` says why.\n{lines}"

    return _await(problem_of, alertmanager)


def send_test(env: Env) -> None:
    problems = []
    if not env["PROMETHEUS_DIRECTORY"]:
        prometheus = f"http://{env['LISTEN_ADDRESS']}:{PROMETHEUS_PORT}"
        problems.append(_await(lambda: _unreached_targets(prometheus), prometheus))
        if not problems[-1]:
            print("Prometheus reaches all exporters and Alertmanagers.", flush=True)
    problems.append(_undelivered(env))
    if not problems[-1]:
        print("Both receivers have accepted the alert TestNotification. Check that it has reached you.", flush=True)
    if any(problems):
        raise Refusal("\n".join(filter(None, problems)))
