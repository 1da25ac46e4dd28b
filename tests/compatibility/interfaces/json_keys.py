"""Describes a JSON or YAML document by its keys, so that a release's keys can be compared with today's."""

TYPES = {str: "string", bool: "boolean", int: "number", float: "number", list: "array", dict: "object"}


def keys_of(value, path="", opaque=("machines", "rows", "gaps")):
    """Yields "reports[].now.grade string" for each key. What is below an `opaque` key is data, and not listed."""
    if path:
        yield f"{path} {TYPES[type(value)]}"
    if path.rpartition(".")[2] in opaque:
        return
    if isinstance(value, dict):
        for key, member in value.items():
            yield from keys_of(member, f"{path}.{key}".lstrip("."), opaque)
    elif isinstance(value, list):
        for item in value:
            yield from keys_of(item, path + "[]", opaque)
