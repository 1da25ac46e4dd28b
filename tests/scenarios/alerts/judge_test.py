#!/usr/bin/python3 -B
"""Checks that the false-alarm suite recognises each kind of wrong result."""
import threading
import unittest

from judge import Alert, Downtime, Expected, Obedience, Seen, Status, faults, may_end_early
from obedient import Operator, RiskyStep
from properties import violations

PENDING = Alert("Down", "P0", is_firing=False, text="the pool is full")
WARNING = Alert("Late", "P2", is_firing=True)


class Judge(unittest.TestCase):
    def test_a_quiet_set_up_may_warn_but_not_page(self):
        self.assertEqual(faults(Expected(), Seen([WARNING])), [])
        self.assertEqual(faults(Expected(quiet=WARNING.name), Seen([WARNING])), ["FALSE: " + WARNING.name])
        self.assertEqual(faults(Expected(), Seen([PENDING])), ["FALSE: Down"])
        self.assertEqual(faults(Expected(may_page="Down"), Seen([PENDING])), [])

    def test_a_page_that_has_ended_is_still_false(self):
        self.assertEqual(faults(Expected(), Seen(paged={"Down"})), ["FALSE: Down"])

    def test_an_outage_may_raise_further_alerts(self):
        self.assertEqual(faults(Expected("Down", up=0), Seen([PENDING], paged={"Other"}, up=0)), [])

    def test_only_a_set_up_that_must_page_may_end_early(self):
        self.assertTrue(may_end_early(Expected("Down")))
        for expected in (Expected(), Expected(warns="Late"), Expected(may_page="Down"), Expected("Down", quiet="Late")):
            self.assertFalse(may_end_early(expected), expected)

    def test_a_warning_is_no_page(self):
        self.assertEqual(faults(Expected("Late"), Seen([WARNING])), ["SILENT: Late"])
        self.assertEqual(faults(Expected(warns="Late Slow"), Seen([WARNING])), ["SILENT: Slow"])

    def test_a_pending_alert_counts_unless_it_must_fire(self):
        self.assertEqual(faults(Expected("Down"), Seen([PENDING])), [])
        self.assertEqual(faults(Expected("Down"), Seen([PENDING]), must_fire=True), ["SILENT: Down"])

    def test_a_page_needs_its_cause_and_its_text(self):
        expected = Expected("Down", cause="pool_full", says="pool")
        self.assertEqual(faults(expected, Seen([PENDING], causes={"pool_full"})), [])
        self.assertEqual(faults(expected, Seen([Alert("Down", "P0", True)])), ["NO CAUSE: pool_full", "NOT SAID: pool"])

    def test_unknown_is_neither_up_nor_down(self):
        self.assertEqual(faults(Expected(up=None), Seen(up=0)), ["UP IS 0"])
        self.assertEqual(faults(Expected(up=1), Seen(up=None)), ["UP IS None"])

    def test_the_client_must_confirm_the_set_up(self):
        self.assertEqual(faults(Expected(served=False), Seen(served=True)), ["THE CLIENT IS SERVED"])
        self.assertEqual(faults(Expected(), Seen(served=False, client_error="refused")), ["THE CLIENT FAILS: refused"])


class Advice(unittest.TestCase):
    def test_exactly_the_expected_steps_are_carried_out(self):
        promoted = Seen(obedience=Obedience({"promote": "promote db2"}, {"promote"}))
        self.assertEqual(faults(Expected(follows="promote"), promoted), [])
        self.assertEqual(faults(Expected(follows="clone"), promoted), ['WRONG STEP: promote ("promote db2")', "STEP NOT DONE: clone"])

    def test_the_operator_takes_a_printed_step_unless_its_check_fails(self):
        ended = threading.Event()
        steps = [RiskyStep("clone", "clone it", lambda _: None, check=lambda _: False), RiskyStep("restart", "restart", lambda _: None),
                 RiskyStep("promote", r"promote db2, which loses (\d+) s", lambda found: ended.set() or float(found[1]))]
        operator = Operator(steps, lambda: ["clone it", "promote db2, which loses 3 s"], leaders=lambda: 1)
        self.assertTrue(ended.wait(60))
        operator.stop()
        self.assertEqual((operator.result.done, operator.result.stated_loss_seconds), ({"promote"}, 3))

    def test_a_second_leader_is_always_wrong(self):
        self.assertEqual(faults(Expected(), Seen(obedience=Obedience(most_leaders=2))), ["SECOND LEADER"])

    def test_only_the_stated_loss_is_allowed(self):
        self.assertEqual(faults(Expected(), Seen(obedience=Obedience(stated_loss_seconds=2, lost_seconds=2))), [])
        self.assertEqual(faults(Expected(), Seen(obedience=Obedience(lost_seconds=0.25))), ["LOST 0.25 s OF WRITES, NOT 0"])


class Properties(unittest.TestCase):
    def test_each_level_agrees_only_with_its_priorities(self):
        agreeing = {Status(): {"P3"}, Status("warn", "defect"): {"P2"}, Status("warn", "danger"): {"P1"},
                    Status("unknown", "danger"): {"P1"}, Status("down", "outage"): {"P0", "P1"}}
        for status, priorities in agreeing.items():
            for priority in ("P0", "P1", "P2", "P3"):
                found = violations("any", Seen([Alert("Some", priority, False)], status=status))
                self.assertEqual(not found, priority in priorities, (status, priority, found))

    def test_events_and_ending_alerts_agree_with_a_good_status(self):
        alerts = [Alert("PostgresRtoMissed", "P1", True), Alert("Down", "P0", True, is_ending=True)]
        self.assertEqual(violations("any", Seen(alerts)), [])

    def test_lost_writes_need_a_status_that_shows_them(self):
        for name in ("PostgresDataLost", "RedisWritesLost"):
            self.assertEqual(violations("any", Seen([Alert(name, "P1", True)])), [f"DISAGREES: good, but P1 {name}"])

    def test_a_restart_must_not_change_the_judgement(self):
        down = Status("down", "outage")
        self.assertEqual(violations("any", Seen([PENDING], status=down, restarted=down)), [])
        self.assertEqual(violations("any", Seen([PENDING], status=down, restarted=Status("unknown"))),
                         ["FORGETS: down (outage), but unknown after a restart"])

    def test_a_new_exporter_may_know_less_but_not_overlook_the_fault(self):
        self.assertEqual(violations("any", Seen([PENDING], status=Status("down"), newcomer=Status("unknown"))), [])
        self.assertEqual(violations("any", Seen([PENDING], status=Status("down"), newcomer=Status())),
                         ["OVERLOOKS: down, but good after a first start"])


class Undiagnosed(unittest.TestCase):
    DEFECT = Status("warn", "defect")

    def test_a_cause_needs_its_own_alert(self):
        ticket = Alert("RedisNeedsAttention", "P2", is_firing=False)
        self.assertIn("SILENT CAUSE: Late", violations("x", Seen(status=self.DEFECT, declared={"Late"})))
        self.assertEqual(violations("x", Seen([ticket], status=self.DEFECT, declared={"Late"})), ["ONLY THE TICKET REPORTS: Late"])
        self.assertEqual(violations("x", Seen([WARNING], status=self.DEFECT, declared={"Late"})), [])
        self.assertEqual(violations("x", Seen([ticket], status=self.DEFECT, declared={ticket.name})), [])

    def test_what_is_often_down_pages_with_its_share(self):
        often, page, down = Downtime(0.4, 5, 0.08), Alert("RedisOftenDown", "P0", is_firing=True), Status("down", "outage")
        self.assertEqual(violations("x", Seen(downtime=often)), ["OFTEN DOWN: 40%, but no page", "WRONG SHARE: 0%, not 40%"])
        self.assertEqual(violations("x", Seen([page], status=down, downtime=often, reported_downtime_ratio=0.38)), [])
        self.assertEqual(violations("x", Seen([page], status=down, downtime=Downtime(0.4, 1, 0.4))), ["NOT OFTEN DOWN: RedisOftenDown"])
        self.assertEqual(violations("x", Seen(downtime=Downtime(0.4, 6, 0.35))), [])

    def test_clients_are_not_called_unaffected_beside_outages(self):
        seen = Seen([WARNING], status=self.DEFECT, status_text="Its clients are not affected.", reported_downtime_ratio=0.1)
        self.assertEqual(violations("x", seen), ["NOT AFFECTED, BESIDE OUTAGES"])

    def test_only_the_data_of_a_cache_may_vanish_quietly(self):
        self.assertEqual(violations("x", Seen(data_has_vanished=True)), ["VANISHED DATA IS NOT REPORTED"])
        self.assertEqual(violations("x", Seen(data_has_vanished=True), is_cache=True), [])
        self.assertEqual(violations("x", Seen([WARNING], status=self.DEFECT, data_has_vanished=True)), [])

    def test_only_a_cluster_with_patroni_may_speak_of_it(self):
        alert = Alert("Late", "P3", True, "Pause Patroni.")
        self.assertEqual(violations("x", Seen([alert])), [])
        self.assertEqual(violations("x", Seen([alert], report_without_patroni="PostgresNoFailoverCandidate")),
                         ["SPEAKS OF PATRONI: Pause Patroni."])
        self.assertEqual(violations("x", Seen(report_without_patroni="Ports and etcd")), ["SPEAKS OF PATRONI: Ports and etcd"])


if __name__ == "__main__":
    unittest.main()
