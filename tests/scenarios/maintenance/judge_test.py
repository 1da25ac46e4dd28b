#!/usr/bin/python3 -B
"""Checks that the maintenance suite recognises each kind of wrong run."""
import unittest

import judge
from judge import Alert, Gap


def faults(gap_s, *fired, lost=0, lasting=()):
    seen = judge.Observation(Gap(100, 100 + gap_s), lost, list(fired), set(lasting))
    return judge.faults(seen, judge.expectation(seen, objective_s=10, margin_s=15))


class Judge(unittest.TestCase):
    def test_a_page_within_the_objective_is_wrong(self):
        self.assertEqual(faults(10, Alert("Down", "P1", [105, 120])), ["Down paged"])

    def test_a_warning_is_no_page(self):
        self.assertEqual(faults(10, Alert("Late", "P2", [105, 120])), [])
        self.assertEqual(faults(90, Alert("Late", "P2", [105, 120])), ["no page during the outage"])

    def test_lost_writes_may_page(self):
        self.assertEqual(faults(1, Alert("Lost", "P1", [105, 120]), lost=1), [])

    def test_a_long_outage_must_page_before_it_ends(self):
        self.assertEqual(faults(90, Alert("Down", "P0", [150, 190])), [])
        self.assertEqual(faults(90, Alert("Down", "P0", [200, 220])), ["no page during the outage"])

    def test_every_alert_must_end(self):
        self.assertEqual(faults(20, lasting=["Missing"]), ["Missing does not end"])


if __name__ == "__main__":
    unittest.main()
