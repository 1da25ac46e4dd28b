"""How much PromQL a set of rule files makes Prometheus evaluate."""
from rules import groups_in
from scrape_intervals import seconds


def bytes_a_minute(files):
    """files: their texts. A line break with its indentation counts as one byte, so that the layout changes nothing."""
    return sum(len(" ".join(rule["expr"].split()).encode()) * 60 / seconds(group["interval"])
               for text in files for group in groups_in(text) for rule in group["rules"])
