"""Changes of one Pi-hole's configuration: the switch {"drift": {"lists": "disable-first"}}.

disable-first and delete-first are for lists, groups, domains and clients; collect is for lists and makes it
5,000 more, 1.5 MB. For dns there are add-host, and mode-NX for its blocking mode.
"""


def first(body, component, change):
    items = body[component]
    if not items:
        return
    if change == "delete-first":
        items.pop(0)
    elif change == "disable-first":
        items[0]["enabled"] = False
    elif change == "collect":
        items.extend({**items[0], "address": f"https://lists.example/{i}"} for i in range(5000))


def changed(path, body, changes):
    """The body of `path` with the changes made; the same object."""
    component = path.rsplit("/", 1)[1]
    if "error" in body:
        return body
    if component in ("lists", "groups", "domains", "clients") and component in changes:
        first(body, component, changes[component])
    dns = body.get("config", {}).get("dns", {})
    if changes.get("dns") == "add-host" and "hosts" in dns:
        dns["hosts"].append("192.0.2.199 new.lan")
    if changes.get("dns") == "mode-NX" and "mode" in dns.get("blocking", {}):
        dns["blocking"]["mode"] = "NX"
    return body
