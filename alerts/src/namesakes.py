"""Exporters may use one name for different targets. `apart` of rewrite.py keeps those from overruling each other."""


def seen_by(failing: str, healthy: str, arguments: str = "") -> str:
    """The end of a summary: the exporter that sees the fault, if another one has a healthy namesake. Both queries take the arguments."""
    query = " ".join(filter(None, (f'printf "group by (instance) ({failing} and on () {healthy})"', arguments, arguments)))
    return "{{ with " + query + ' | query | sortByLabel "instance" }}; seen by {{ first . | label "instance" }}{{ end }}'
