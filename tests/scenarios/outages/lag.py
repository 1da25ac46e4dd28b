"""Replication lag beside the truth, and beside what is usually asked."""
import time

import ground_truth
import measured

ERROR_S, BUSY_ERROR_S = 0.3, 0.6

# What most exporters ask a standby, and what the primary says of it.
USUAL = """select case when pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn() then 0
  else extract(epoch from now() - pg_last_xact_replay_timestamp()) end"""
SENDER = """select extract(epoch from replay_lag) from pg_stat_replication
  where application_name = %s"""
LAST_ROW = "select coalesce(max(n), 0) from app.rows"


def lag_of(page, standby):
    return page.get("postgres_ha_replication_lag_seconds", member=standby)


def is_below(page, standby, seconds):
    return (lag := lag_of(page, standby)) is not None and lag < seconds


class Watch:
    """Looks at one standby and compares."""

    def __init__(self, lab, exporter, writer, standby):
        self.exporter, self.writer, self.standby = exporter, writer, standby
        self.rows = lab.connect(standby, database=lab["APP_DATABASE"]).cursor()
        self.sender = lab.connect(lab.leader()).cursor()
        self.worst = 0.0
        self.last = None

    def look(self):
        self.rows.execute(LAST_ROW)
        written = self.writer.written(self.rows.fetchone()[0])
        asked = time.monotonic()
        truth = asked - written if written else 0.0
        ours = lag_of(self.exporter.scrape(), self.standby)
        growth = measured.limit(0, time.monotonic() - asked)  # The lag grows while a scrape waits for a processor.
        self.rows.execute(USUAL)
        usual = self.rows.fetchone()[0]
        self.sender.execute(SENDER, (self.standby,))
        sender = self.sender.fetchone()
        if ours is None:
            raise RuntimeError("the exporter shows no lag")
        self.worst = max(self.worst, truth - ours, ours - truth - growth)
        self.last = (truth, ours, usual, sender and sender[0])

    def look_for(self, seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.look()
            time.sleep(0.1)

    def report(self, name, least_seconds, wrong):
        if self.worst > measured.limit(ERROR_S, BUSY_ERROR_S):
            wrong.append("the error is too big")
        if self.last[0] < least_seconds:
            wrong.append("the standby did not lag")
        cells = {"lag (s)": name}
        cells.update(zip(("truth", "ours", "usual SQL", "replay_lag"),
                         (value if value is None else float(value) for value in self.last)))
        cells["our worst error"] = self.worst
        return measured.show(cells, wrong)


def link_dead(lab, exporter):
    """The link to the cloud site is dead for 20 s while rows are written."""
    measured.ready(lab, exporter)
    writer = ground_truth.Writer(lab)
    try:
        writer.await_row()
        watch = Watch(lab, exporter, writer, "pgc1")
        watch.look_for(1)
        lab.freeze("pgc1", "walreceiver")
        watch.look_for(20)
        wrong = [] if is_below(exporter.scrape(), lab.replica(), 1) else ["the other standby lags, too"]
        lab.thaw("pgc1", "walreceiver")
        right = watch.report("lag-link", 4, wrong)
        measured.await_page(exporter, 25, "it has caught up", lambda page: is_below(page, "pgc1", 0.3))
    finally:
        lab.thaw("pgc1", "walreceiver")
        writer.stop()
    return right


def replay_paused(lab, exporter):
    """After 30 s without a write replay is paused, and one row is written."""
    measured.ready(lab, exporter)
    # Nothing else may write meanwhile.
    quiet = "alter table app.rows set (autovacuum_enabled = off)"
    lab.ask(lab.leader(), quiet, lab["APP_DATABASE"])
    time.sleep(30)
    replica = lab.replica()
    lab.pause_replay(replica)
    try:
        writer = Single(lab, replica)
        watch = Watch(lab, exporter, writer, replica)
        watch.look_for(3)
        wrong = measured.differs(exporter.scrape(), "postgres_ha_replay_paused", 1, member=replica)
        writer.write()
        watch.look_for(4)
        right = watch.report("lag-pause", 2.5, wrong)
    finally:
        lab.resume_replay(replica)
    measured.await_page(exporter, 20, "it has caught up", lambda page: lag_of(page, replica) == 0)
    return right


class Single:
    """A writer of one row. If the server writes WAL by itself before that, the paused standby lags from then on."""

    def __init__(self, lab, standby):
        self.replayed = lab.ask(standby, "select pg_last_wal_replay_lsn()")[0]
        self.number = (1 << 62) + time.monotonic_ns()  # above all that others write, and that it wrote before
        self.cursor = lab.connect(lab.leader(), "app", lab["APP_DATABASE"]).cursor()
        self.at = None

    def write(self):
        begin = time.monotonic()
        self.cursor.execute("insert into app.rows values (%s, now())", (self.number,))
        self.at = self.at or (begin + time.monotonic()) / 2

    def written(self, number):
        self.cursor.execute("select pg_current_wal_lsn() > %s", (self.replayed,))
        if self.cursor.fetchone()[0]:
            self.at = self.at or time.monotonic()
        return self.at if number < self.number else None


DRILLS = {"lag-link": link_dead, "lag-pause": replay_paused}
