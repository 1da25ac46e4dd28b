"""Decides on which device the other host's packets may arrive. Their source address cannot, because a neighbour can forge it."""
import ipaddress
import sys

from bridges import quoted
from env import SITE_ADDRESSES, Env, Refusal
from project import Json

NO_LINK_LAYER = 65534  # ARPHRD_NONE, for which nft has no name
# wg-quick writes the first, and OpenVPN the others.
DEFAULT_ROUTES = ("default", "0.0.0.0/1", "128.0.0.0/1")


def other_address(env: Env) -> str:
    """It is empty with one host."""
    return next((env[name] for site, name in SITE_ADDRESSES.items() if site != env["SITE"]), "")


def _is_tunnel(device: Json) -> bool:
    """The devices of WireGuard, Tailscale and OpenVPN have no link layer."""
    return bool(device["link_type"] == "none")


def _networks(device: Json) -> list[ipaddress.IPv4Network]:
    """An address that has a peer is in the peer's network."""
    return [ipaddress.IPv4Network(f"{one.get('address', one['local'])}/{one['prefixlen']}", strict=False)
            for one in device["addr_info"] if one["family"] == "inet"]


def _by_route(other: str, hops: list[Json], devices: list[Json], carriers: list[Json]) -> list[str]:
    """The kernel looks the route up for each packet, so a tunnel that starts later takes the place of the LAN."""
    routed = [device for device in devices if device["ifname"] in {hop["dev"] for hop in hops}]
    matches = [f"ip saddr {other} meta iiftype {NO_LINK_LAYER} fib saddr . iif oif exists"]
    # The other host's containers send from its address in the tunnel.
    matches += [f'iifname "{device["ifname"]}" ip saddr {network}' for device in routed if _is_tunnel(device) for network in _networks(device)]
    if shared := [device["ifname"] for device in routed if not _is_tunnel(device)]:
        # With two devices in one network, the packets may arrive on the one that has the address, and leave by the other.
        next_hops = [ipaddress.IPv4Address(hop.get("gateway", other)) for hop in hops]
        shared += [device["ifname"] for device in carriers if any(hop in network for hop in next_hops for network in _networks(device))]
        matches.append(f"iifname {quoted(shared)} ip saddr {other} fib saddr oifname {quoted(shared)}")
        print(f"Warning: the route to the other host leads through {shared[0]}, where any machine can forge that host's address. "
              "If a tunnel on this host should lead there, start it, and run this again.", file=sys.stderr)
    return matches


def link_matches(env: Env, devices: list[Json], routes: list[Json]) -> list[str]:
    """Matches all packets of a tunnel that has this host's address, and those of the other host on the route to it."""
    carriers = [device for device in devices
                if device["ifname"] != "lo" and any(one.get("local") == env["LISTEN_ADDRESS"] for one in device["addr_info"])]
    matches = [f'iifname "{device["ifname"]}"' for device in carriers if _is_tunnel(device)]
    if not (other := other_address(env)):
        return matches
    hops = [hop for route in routes for hop in route.get("nexthops", [route])]
    shared = [device for device in carriers if not _is_tunnel(device)]
    # While a tunnel is down or lacks its peer, some wider route takes its place, which must not be trusted.
    tunnels = {device["ifname"] for device in devices if _is_tunnel(device)}
    has_own_tunnel = all(hop["dev"] in tunnels for hop in hops) and all(route["dst"] not in DEFAULT_ROUTES for route in routes)
    is_within_carriers = bool(matches) and {hop["dev"] for hop in hops} <= {device["ifname"] for device in carriers}
    if hops and (shared or has_own_tunnel) and not is_within_carriers:
        matches += _by_route(other, hops, devices, shared)
    if not matches:
        raise Refusal(env.message(SITE_ADDRESSES[env["SITE"]], "is on no device that leads to the other host; start the tunnel, or add the route")
                      + "\nNothing was changed.")
    return matches
