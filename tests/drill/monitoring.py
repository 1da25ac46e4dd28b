"""A real Prometheus and a real Alertmanager that watch the exporter, and what they tell of."""
import datetime
import json
import time

from rig.host import loopback
from rig.prometheus import Alertmanager, Prometheus, event_windows, watching, write_rules
from rig.receiver import serve

INTERVAL_S = 15
# Nothing is batched or delayed: what arrives is what happened.
ALERTMANAGER = """
route: {receiver: drill, group_by: [alertname], group_wait: 0s, group_interval: 1s,
  repeat_interval: 4h}
receivers: [{name: drill, webhook_configs: [{url: "http://127.0.0.1:%d/", send_resolved: true}]}]
"""


class Monitoring:
    """As a deployment has it, but for the time that an event stays an alert. `job`: the exporter's
    name, which is that of its rules."""

    def __init__(self, lab, exporter, event_window_s, job="postgres-ha"):
        host, self.job = loopback(lab.files), job
        self.told = []  # (when, alert as Alertmanager tells it), in order of arrival
        self.receiver = serve(self.receive)
        self.alertmanager = Alertmanager(host, ALERTMANAGER % self.receiver.server_port)
        config = watching([exporter], write_rules(host, event_windows(event_window_s)), INTERVAL_S)
        self.prometheus = Prometheus(host, config | {"alerting": self.alertmanager.alerting()})
        self.get = self.prometheus.api

    def receive(self, _, body):
        self.told.extend((time.time(), alert) for alert in json.loads(body)["alerts"])
        return 200, ""

    def close(self):
        self.prometheus.close()
        self.alertmanager.close()
        self.receiver.shutdown()

    def rules(self):
        """By name, each with the interval of its group."""
        return {rule["name"]: rule | {"interval": group["interval"]} for group in self.get("rules")["groups"] for rule in group["rules"]}

    def alerts(self):
        """Names of those that are pending or firing."""
        return {alert["labels"]["alertname"] for alert in self.get("alerts")["alerts"]}

    def ready(self):
        """Whether it scrapes, every rule was evaluated without error, and Alertmanager is known."""
        return (self.get("query", query=f'up{{job="{self.job}"}} == 1')["result"]
                and all(rule["health"] == "ok" for rule in self.rules().values())
                and self.get("alertmanagers")["activeAlertmanagers"])

    def failures(self):
        """Evaluations that failed, notifications that did not arrive: nobody would have noticed."""
        page = self.prometheus.scrape()
        return {name: int(sum(value for _, value in page.all(name)))
                for name in ("prometheus_rule_evaluation_failures_total",
                             "prometheus_notifications_dropped_total",
                             "prometheus_notifications_errors_total")}

    def history(self, since):
        """Each alert that was pending or firing, in order: its labels, all evaluations that found
        it pending and firing, and when Alertmanager told of each of its beginnings and ends."""
        found = {}

        def of(labels):
            key = frozenset(labels.items() - {("__name__", "ALERTS"), ("alertstate", "pending"),
                                              ("alertstate", "firing")})
            return found.setdefault(key, {"labels": dict(key), "pending": [], "firing": [],
                                          "told": {}, "over": {}})
        window = int(time.time() - since) + 1
        for series in self.get("query", query=f"ALERTS[{window}s]")["result"]:
            times = [at for at, _ in series["values"] if at >= since]
            if times:
                of(series["metric"])[series["metric"]["alertstate"]] += times
        for at, alert in list(self.told):
            # Ends are told again for a quarter of an hour, whenever there is something to tell.
            if datetime.datetime.fromisoformat(alert["startsAt"]).timestamp() >= since:
                what = "told" if alert["status"] == "firing" else "over"
                of(alert["labels"])[what].setdefault(alert["startsAt"], at)
        rows = [row | {"told": sorted(row["told"].values()), "over": sorted(row["over"].values())}
                for row in found.values()]
        return sorted(rows, key=lambda row: min(row["told"] or [2 * since] + row["pending"]))
