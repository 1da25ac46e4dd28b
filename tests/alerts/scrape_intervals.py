#!/usr/bin/python3 -B
"""Converts rule tests to the other scrape interval: 15 s becomes one minute (Prometheus' default), and the
reverse.

A converted test keeps the samples that scrapes at that interval would have collected, and expects the same
alerts with the same labels. One scrape a minute sees each change up to 45 s later, so an alert may start and
end that much later. The values in its annotations then differ, and are not compared. Tests with an interval of
5 minutes are omitted, because they cover hours, where the two intervals make no difference.
"""
import re

import yaml

from rules import as_strings

OTHER = {15: 60, 60: 15}
UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86400}


def seconds(text):
    return int(text[:-1]) * UNITS[text[-1]]


def expanded(values):
    """Expands promtool's notation into a list of numbers, None for a missing sample, and "stale"."""
    items = []
    for word in values.split():
        if missing := re.fullmatch(r"_(?:x(\d+))?", word):
            items += [None] * int(missing[1] or 1)
        elif word == "stale":
            items.append(word)
        else:
            start, step, times = re.fullmatch(r"(-?[\d.]+)([+-][\d.]+)?(?:x(\d+))?", word).groups()
            items += [float(start) + float(step or 0) * i for i in range(int(times or 0) + 1)]
    return items


def seen_at(pace, interval, values):
    """Resamples the values for one scrape every `pace` seconds. The scrape after a series ends marks it as
    stale."""
    items, seen, ended = expanded(values) + [None] * (pace // interval), [], False
    for at in range(0, len(items) * interval, pace):
        for item in items[max(0, (at - pace) // interval + 1):at // interval + 1]:
            ended = item == "stale" or (ended and item is None)
        item = items[at // interval]
        seen.append(f"{item:.12g}" if isinstance(item, float) else "stale" if ended else "_")
        ended = False
    return " ".join(seen)


def of_those(expression, labels):
    """Restricts each ALERTS selector in the expression to these labels."""
    matchers = "".join(f',{label}="{value}"' for label, value in labels.items())
    return re.sub(r"(ALERTS\{[^}]*)\}", lambda found: found[1] + matchers + "}", expression)


def questions(at, expression, expected, late):
    """Yields checks that each expected alert appears at most `late` seconds after `at`, and that no other alert
    is present at `at`."""
    absent = {label: "" for labels in expected for label in labels}  # One alert may have all labels of another, and more.
    ours = [of_those(expression, absent | labels) for labels in expected]
    yield {"eval_time": f"{at}s", "expr": f"{expression} unless ({' or '.join(ours)})"}
    for labels, one in zip(expected, ours):
        yield {"eval_time": f"{at + late}s",
               "expr": re.sub(r"(ALERTS\{[^}]*\})(?!\[)", rf"max_over_time(\1[{late + 1}s])", one),
               "exp_samples": [{"labels": "{" + ", ".join(f'{k}="{v}"' for k, v in labels.items()) + "}",
                                "value": 1}]}


def asked(test, late):
    fired = set()
    for one in sorted(test.get("alert_rule_test", []), key=lambda one: seconds(one["eval_time"])):
        at, state = seconds(one["eval_time"]), {"alertname": one["alertname"], "alertstate": "firing"}
        expression = f'ALERTS{{alertname="{one["alertname"]}",alertstate="firing"}}'
        if alerts := one.get("exp_alerts"):
            fired.add(one["alertname"])
            yield from questions(at, expression, [state | alert["exp_labels"] for alert in alerts], late)
        else:
            yield {"eval_time": f"{at + late * (one['alertname'] in fired)}s", "expr": expression}
    for one in test.get("promql_expr_test", []):
        at, samples = seconds(one["eval_time"]), one.get("exp_samples")
        if samples and "ALERTS" in one["expr"]:
            yield from questions(at, one["expr"], [dict(re.findall(r'(\w+)="([^"]*)"', sample["labels"]))
                                                   for sample in samples], late)
        else:
            yield {"eval_time": f"{at}s", "expr": one["expr"], "exp_samples": [
                sample | {"value": float(sample["value"])} for sample in samples or []]}


def at_other_pace(text):
    """Returns the test file converted to the other interval, or a false value if it has no test to convert."""
    file = as_strings(text)
    tests = []
    for test in file["tests"]:
        interval = seconds(test["interval"])
        if pace := OTHER.get(interval):
            tests.append({
                "name": test["name"], "interval": f"{pace}s",
                "input_series": [{"series": one["series"], "values": seen_at(pace, interval, one["values"])}
                                 for one in test["input_series"]],
                "promql_expr_test": list(asked(test, max(pace - interval, 0)))})
    return tests and yaml.safe_dump(file | {"tests": tests}, sort_keys=False, width=1000)
