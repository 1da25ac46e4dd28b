"""Sets and ends the silence for a reboot with the commands of the manual."""
from installation import blocks_of
from rig.waiting import http, until


def command_with(*phrases):
    command, = (block for block in blocks_of("Reboot a host") if all(phrase in block for phrase in phrases))
    return command


def set_silence(world, alert):
    """Types the command that names this alert, and returns the ID once both Alertmanagers have it."""
    silence = world.on_premise.type(command_with("silence add", alert)).split()[-1]
    for site in world.sites:
        until("the silence has arrived", lambda: http(f"http://{site.address}:9093/api/v2/silence/{silence}"), 30)
    return silence


def end_silence(world, silence):
    """Ends it as early as the manual allows."""
    def lists_no_alert():
        return len(world.on_premise.type(command_with("--silenced")).splitlines()) == 1

    def is_healthy():
        served = 'min(ha_service_up{service="site",scope="all"} or site_check_up{check="provider"}) == 1'
        return world.standbys_stream() and all(site.query(served) for site in world.sites)

    until("both sites are healthy, and no alert is silenced", lambda: is_healthy() and lists_no_alert(), 600, pause=5)
    world.on_premise.type(command_with("silence expire").replace("ID", silence))
