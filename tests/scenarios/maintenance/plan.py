"""What the run with a given seed does."""
import dataclasses
import random

from patroni_cluster import PatroniCluster
from piholes import Piholes
from postgres import PlainPostgres
from redis_with_sentinel import RedisWithSentinel
from service import Service
from sites import Sites

SERVICES: dict[str, type[Service]] = {
    "patroni": PatroniCluster, "redis": RedisWithSentinel, "postgres": PlainPostgres, "sites": Sites, "dns": Piholes}
RESTARTS = ("exporter", "prometheus")
OUTAGE_EVERY = 4


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    service: str
    routine: tuple[str, ...]
    restart: str | None  # One of RESTARTS. It happens during the routine work.
    outage: str | None  # It follows the routine work.

    @property
    def steps(self) -> list[str]:
        return [*self.routine, *([self.restart + "_restart"] if self.restart else []), *([self.outage] if self.outage else [])]

    @property
    def packages(self) -> tuple[str, str] | None:
        """The conda-forge packages before and after the upgrade, if there is one."""
        versions = SERVICES[self.service].VERSIONS
        return next((versions[step] for step in self.routine if step in versions), None)


def plan_of(seed: int, upgrades: bool) -> Plan:
    """Consecutive seeds go through all services, routine steps and outages. The rest is random."""
    chance = random.Random(f"plan {seed}")
    turn, index = divmod(seed, len(SERVICES))
    name, service = list(SERVICES.items())[index]
    possible = [step for step in service.ROUTINE if upgrades or step not in service.VERSIONS]
    routine = [possible[turn % len(possible)]]
    outage = service.OUTAGES[turn // OUTAGE_EVERY % len(service.OUTAGES)] if seed % OUTAGE_EVERY == 0 else None
    if not outage:
        routine.append(chance.choice([step for step in possible if step not in (*routine, *service.VERSIONS)]))
    chance.shuffle(routine)
    return Plan(seed, name, tuple(routine), chance.choice((*RESTARTS, "exporter", None, None, None)), outage)
