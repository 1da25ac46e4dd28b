#!/usr/bin/python3 -B
"""Checks that the false-alarm suite recognises each kind of wrong result."""
import unittest

from judge import Alert, Expected, Seen, Status, faults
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


class Properties(unittest.TestCase):
    def test_each_level_agrees_only_with_its_priorities(self):
        agreeing = {Status(): {"P3"}, Status("warn", "defect"): {"P2"}, Status("warn", "danger"): {"P1"},
                    Status("unknown", "danger"): {"P1"}, Status("down", "outage"): {"P0", "P1"}}
        for status, priorities in agreeing.items():
            for priority in ("P0", "P1", "P2", "P3"):
                found = violations("any", Seen([Alert("Some", priority, False)], status=status))
                self.assertEqual(not found, priority in priorities, (status, priority, found))

    def test_events_and_ending_alerts_agree_with_a_good_status(self):
        alerts = [Alert("PostgresDataLost", "P1", True), Alert("Down", "P0", True, is_ending=True)]
        self.assertEqual(violations("any", Seen(alerts)), [])

    def test_a_restart_must_not_change_the_judgement(self):
        down = Status("down", "outage")
        self.assertEqual(violations("any", Seen([PENDING], status=down, restarted=down)), [])
        self.assertEqual(violations("any", Seen([PENDING], status=down, restarted=Status("unknown"))),
                         ["FORGETS: down (outage), but unknown after a restart"])

    def test_a_new_exporter_may_know_less_but_not_overlook_the_fault(self):
        self.assertEqual(violations("any", Seen([PENDING], status=Status("down"), newcomer=Status("unknown"))), [])
        self.assertEqual(violations("any", Seen([PENDING], status=Status("down"), newcomer=Status())),
                         ["OVERLOOKS: down, but good after a first start"])


if __name__ == "__main__":
    unittest.main()
