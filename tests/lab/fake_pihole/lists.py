"""The lists of the fake Pi-hole: names, and "||NAME^" for a name and everything below it."""

# These are as many of the best-known names as a hosts list has. Their subdomains are not blocked.
HOSTS = """
ads.google.com ads.example tracker.example googleads.g.doubleclick.net pagead2.googlesyndication.com
ib.adnxs.com static.criteo.net ads.pubmatic.com pixel.quantserve.com sb.scorecardresearch.com
match.adsrvr.org pixel.rubiconproject.com trc.taboola.com ad.doubleclick.net www.googleadservices.com
securepubads.g.doubleclick.net tpc.googlesyndication.com ssl.google-analytics.com s0.2mdn.net
secure.adnxs.com bidder.criteo.com secure.quantserve.com s.amazon-adsystem.com insight.adsrvr.org
widgets.outbrain.com dpm.demdex.net tags.bluekai.com x.bidswitch.net track.adform.net static.hotjar.com
""".split()
# What an upstream that filters blocks. Only the Pi-hole's own lists have the other names.
UPSTREAM_HOSTS = [name for name in HOSTS if not name.endswith(".example")]


def entries(listed, name):
    """Returns the list entries that block the name."""
    labels = name.split(".")
    patterns = ["||" + ".".join(labels[i:]) + "^" for i in range(len(labels))]
    return [entry for entry in (name, *patterns) if entry in listed]


def search(switches, name):
    """Returns the response of /api/search/NAME to an exact search. FTL queries the same database as for
    DNS, and treats an unreadable database as empty."""
    found = entries(switches.ads, name) if switches.blocks else []
    gravity = [{"domain": entry, "address": "https://lists.example/ads.txt", "comment": None,
                "enabled": True, "id": 1, "type": "block", "groups": [0], "status": 1}
               for entry in found]
    results = {"domains": {"exact": 0, "regex": 0}, "gravity": {"allow": 0, "block": len(gravity)},
               "total": len(gravity)}
    return {"search": {"domains": [], "gravity": gravity, "results": results,
                       "parameters": {"N": 20, "partial": False, "domain": name, "debug": False}},
            "took": 0.0001}
