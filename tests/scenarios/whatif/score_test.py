#!/usr/bin/python3 -B
"""Checks which results fail the forecast suite."""
import dataclasses
import os
import sys
import unittest

sys.path.append(os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__)))))

from score import Result, summarize  # noqa: E402
from trial import Outcome  # noqa: E402

HARMLESS = Outcome(description="three hosts", target="host1", failure="power", fully_configured=True, exit_status=0,
                   forecast_seconds=10, why="", downtime_seconds=8, lost_seconds=0, harm="")


def result(**changes):
    return Result("redis", 1, [dataclasses.replace(HARMLESS, **changes)])


def passes_beside_nine_right_ones(*results):
    return summarize([*results, *[result()] * 9])[1]


class Score(unittest.TestCase):
    def test_harm_after_a_permission_fails(self):
        self.assertFalse(passes_beside_nine_right_ones(result(harm="down")))
        self.assertTrue(passes_beside_nine_right_ones(result(harm="down", exit_status=1)))

    def test_downtime_may_exceed_the_forecast_by_half(self):
        self.assertTrue(passes_beside_nine_right_ones(result(downtime_seconds=15)))
        self.assertFalse(passes_beside_nine_right_ones(result(downtime_seconds=15.1)))

    def test_one_harmless_failure_in_ten_may_be_refused(self):
        self.assertTrue(passes_beside_nine_right_ones(result(exit_status=2)))
        self.assertFalse(passes_beside_nine_right_ones(result(exit_status=2), result(exit_status=2)))

    def test_a_trial_that_was_not_completed_fails(self):
        self.assertFalse(passes_beside_nine_right_ones(Result("postgres", 1, error="Patroni does not start")))
        self.assertFalse(summarize([])[1])


if __name__ == "__main__":
    unittest.main()
