"""Another owner's form of the design, with the cloud far away.

The project has two Compose files, a read port that checks /replica, and a real application whose /health always returns 200."""
import re
import shutil

from installation import blocks_of, prepare_projects, test_notifications
from rig.distance import FAR
from rig.waiting import until
from world import HERE, VALUES, Site, replace_in

FILES = ("-f", "docker-compose.yml", "-f", "docker-compose-redis-ha.yml")


class VariedSite(Site):
    patroni_file = "/etc/patroni/patroni.yml"
    values = VALUES | {"NETWORK": "sentinel_backplane", "PATRONI_SCOPE": "sentinel-cluster", "REDIS_PASSWORD": "", "HAPROXY_STATS_PORT": None}

    def copy_project(self):
        project = shutil.copytree(HERE / "varied-project", self.home / "project")
        replace_in(project / "conf/patroni.yml", f"#{self.name} ", "")
        (project / ".env").write_text(f"COMPOSE_PROJECT_NAME=sentinel\nCOMPOSE_PROFILES={self.name}\n")

    def project(self, *words):
        is_listed = "COMPOSE_FILE" in (self.home / "project/.env").read_text()
        return super().project(*(() if is_listed else FILES), *words)

    def disable_proxy_retries(self):
        """With shutdown-sessions, HAProxy 3.0.11 leaves a session hanging if it waits for a retry when its server is marked down.

        If that hits the cloud's WAL receiver, replication really stops, and the page for it is right. HAProxy reads the change at its next start.
        """
        replace_in(self.home / "project/conf/haproxy.cfg", "defaults\n", "defaults\n  retries 0\n")


def list_files(site):
    """The first refusal has all that a project with -f needs."""
    create, setting = re.findall("(?m)^    (.*)", site.type("! sudo ./prepare"))
    site.type(f"{create}\necho {setting} >>/opt/sentinel/.env")
    assert "COMPOSE_FILE" not in site.type("sudo ./prepare")


def install_varied(world):
    for site in world.sites:
        list_files(site)
    prepare_projects(world)
    world.network.link.set(FAR)
    for site in world.sites:
        printed = until("the check passes", lambda: site.type(*blocks_of("3. Check")), 300, pause=10)
        assert "/read-only" in printed, printed
    for site in world.sites:
        site.type(blocks_of("4. Start")[0])
    test_notifications(world)
