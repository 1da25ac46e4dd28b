"""The expected contents of the panels at moments of the scenario, for any number of exporters and any scrape interval."""
from scenario import (BACKUP_FAILS, DATABASE_FAILS, DAY, EXPORTERS_DIE, FAILBACK, FILTER_BREAKS, LEADER_MOVES, MINUTE, NOON,
                      PIHOLES_DIE, R1, R2, R3, REDIS_FAILS, SITE_FAILS, STANDBY_FREEZES)

WELL = {"Users": "UP", "Sites": "UP", "DNS": "UP", "PostgreSQL": "UP", "Redis": "UP", "Backups": "UP"}


def leaders( postgres, redis, write_port="UP"):
    """Returns the expected rows of the table of leaders. A service is up if it has a leader."""
    def cells(leader):
        return {"Status": {"NONE": "DOWN", "UNKNOWN": "UNKNOWN"}.get(leader, "UP"), "Leader": leader}
    return {"PostgreSQL billing": {**cells(postgres), "Write port": write_port},
            "Redis sessions": cells(redis)}


def prospects(rows):
    """Returns the expected rows for a failure of the leader or its site: the kind of failover, and the data loss."""
    return {row: {"Failover": takes_over, "Data loss": lost} for row, (takes_over, lost) in rows.items()}


USERS = {"Users without north": ("AUTOMATIC", "0 seconds")}
REDIS = {f"Redis sessions without {R1}": ("AUTOMATIC", "10 milliseconds"), "Redis sessions without north": ("MANUAL", "10 milliseconds")}
WELL_LED = {"PostgreSQL billing without ada": ("AUTOMATIC", "20 milliseconds"), "PostgreSQL billing without north": ("MANUAL", "600 milliseconds")}

# For each moment, this maps a panel to its tiles by name, or to the cells of its rows.
TILES = {
    "all is well": (NOON + 18 * MINUTE, {
        "Overall status": {"worst alert": "OK"}, "Service status": WELL,
        "Active database primary": leaders("ada (north)", f"{R1} (north)"),
        "Site status": {"north": {"Status": "UP", "Traffic": "active"}, "south": {"Status": "UP", "Traffic": "standby"}},
        "PostgreSQL cluster": {"billing": {"Writable members": "1", "etcd": "quorum"}},
        "Redis Sentinel": {"sessions": {"Sentinels up": "3", "Eligible replicas": "2", "Announced masters": "1"}},
        "Failover readiness": prospects({**USERS, **REDIS, **WELL_LED})}),
    "the leader of PostgreSQL is dead": (DATABASE_FAILS + 65, {
        "Overall status": {"worst alert": "DOWN"},  # The alert has not fired yet.
        "Service status": {**WELL, "PostgreSQL": "DOWN"}, "Active database primary": leaders("NONE", f"{R1} (north)", "DOWN"),
        "RTO and RPO": {"PostgreSQL billing": {"Status": "DOWN"}, "Redis sessions": {"Status": "UP"}, "Users": {}, "DNS": {}},
        "Failover readiness": prospects({**USERS, **REDIS, "PostgreSQL billing": ("DOWN", "-")})}),
    "two minutes after a failover of PostgreSQL": (DATABASE_FAILS + 200, {
        "Overall status": {"worst alert": "DEGRADED"},  # The service is up, but has no further automatic failover.
        "Service status": {**WELL, "PostgreSQL": "DEGRADED"}, "Active database primary": leaders("bob (north)", f"{R1} (north)"),
        "Downtime budget left this month": {"Users": "100%", "DNS": "100%", "PostgreSQL": "97%", "Redis": "100%"},
        "Availability this month": {"PostgreSQL billing": {"Planned": "0 seconds", "Downtime": "00:01:20", "Budget left": "43 minutes"},
                       "Redis sessions": {"Downtime": "00:00:00", "Budget left": "44 minutes"}, "Users": {}, "DNS": {}},
        "RTO and RPO": {"PostgreSQL billing": {"Longest outage": "00:01:20", "Data loss": "0.400 s"}, "Redis sessions": {}, "Users": {},
                         "DNS": {}},
        "Failover readiness": prospects({
            **USERS, **REDIS, "PostgreSQL billing without bob": ("MANUAL", "600 milliseconds"), "PostgreSQL billing without north": ("MANUAL", "600 milliseconds")})}),
    "two minutes after a failover of Redis": (REDIS_FAILS + 130, {
        "Service status": WELL, "Active database primary": leaders("bob (north)", f"{R2} (north)")}),
    "a Pi-hole does not filter": (FILTER_BREAKS + 5 * MINUTE, {
        "Overall status": {"worst alert": "P1"}, "Service status": {**WELL, "DNS": "DEGRADED"}}),
    "a backup has failed": (BACKUP_FAILS + 2 * MINUTE, {
        "Overall status": {"worst alert": "P1"}, "Service status": {**WELL, "DNS": "DEGRADED", "Backups": "DEGRADED"}}),
    "exporters are dead": (EXPORTERS_DIE + 3 * MINUTE, {
        "Service status": {**WELL, "DNS": "UNKNOWN", "PostgreSQL": "UNKNOWN", "Backups": "DEGRADED"},
        "Active database primary": leaders("UNKNOWN", f"{R2} (north)", "UNKNOWN"),
        "PostgreSQL cluster": {"billing": {"Writable members": "UNKNOWN", "etcd": "UNKNOWN"}},
        "Failover readiness": prospects({
            **USERS, f"Redis sessions without {R2}": ("AUTOMATIC", "10 milliseconds"), "Redis sessions without north": ("MANUAL", "10 milliseconds"), "PostgreSQL billing": ("UNKNOWN", "-")})}),
    "a site is lost": (SITE_FAILS + 130, {
        "Overall status": {"worst alert": "P0"},
        "Service status": {**WELL, "Users": "DOWN", "Sites": "DEGRADED", "PostgreSQL": "DOWN", "Redis": "DEGRADED", "Backups": "DEGRADED"},
        "Active database primary": leaders("NONE", f"{R3} (south)", "DOWN"),
        "Failover readiness": prospects({
            "Users": ("DOWN", "-"), "PostgreSQL billing": ("MANUAL", "-"), f"Redis sessions without {R3}": ("NO", "-"), "Redis sessions without south": ("NO", "-")})}),
    "two minutes after the other site took over": (LEADER_MOVES + 140, {
        "Overall status": {"worst alert": "P0"},
        "Site status": {"north": {"Status": "DOWN", "Traffic": "standby"}, "south": {"Status": "UP", "Traffic": "active"}},
        # Users are unaffected. The exporter reports the missing standby on the former leader's site as a defect.
        "Service status": {**{name: "DEGRADED" for name in WELL}, "Users": "UP", "DNS": "UP", "PostgreSQL": "ATTENTION"},
        "Active database primary": leaders("cleo (south)", f"{R3} (south)")}),
    "two Pi-holes of three are dead": (PIHOLES_DIE + 4 * MINUTE, {
        "Overall status": {"worst alert": "P1"}, "Service status": {**WELL, "DNS": "DEGRADED", "Backups": "DEGRADED"},
        "DNS health": {"ns1": {"State": "up"}, "ns2": {"State": "stopped"}, "ns3": {"State": "stopped"}}}),
    "a standby falls behind": (STANDBY_FREEZES + 4 * MINUTE, {
        "Overall status": {"worst alert": "P1"}, "Service status": {**WELL, "PostgreSQL": "DEGRADED", "Backups": "DEGRADED"}}),
}

# claims.py also uses moments at which no tile has an expected value.
MOMENTS = {name: at for name, (at, _) in TILES.items()} | {
    "after the failback": FAILBACK + 12 * MINUTE, "late in the evening": DAY - MINUTE}

# When an alert's link selects one scope, the panels show neither other scopes nor warnings about them.
CHOSEN = "sessions"
TILES_OF_CHOSEN = {
    "Service status": {name: "UP" for name in WELL if name != "PostgreSQL"},
    "Failover readiness": prospects({**USERS, **REDIS}),
    "Active database primary": {"Redis sessions": {"Leader": f"{R1} (north)"}}}

# This is the expected number of rows of a table at each moment.
ROWS = {"Active alerts": {"all is well": 0, "the leader of PostgreSQL is dead": 1, "two minutes after a failover of PostgreSQL": 1,
                       "a backup has failed": 2, "exporters are dead": 3, "a site is lost": 3},
        "Failover events": {"all is well": 0, "two minutes after a failover of Redis": 2, "exporters are dead": 2,
                                  "two minutes after the other site took over": 5}}
