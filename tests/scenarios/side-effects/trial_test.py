#!/usr/bin/python3 -B
"""Checks that the suite notices a difference, and a case that proves nothing."""
import contextlib
import io
import pathlib
import sys
import types
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))

import trial  # noqa: E402


def faults_of(play):
    trial.CASES["test"] = trial.Case(play, (), True)
    with contextlib.redirect_stderr(io.StringIO()):
        sides = [trial.play(types.SimpleNamespace(observer=None), "trial", "test", is_watched) for is_watched in (False, True)]
    return list(trial.differences(*sides))


def comparing(alone, watched, **options):
    def play(side):
        side.confirm("it watches", lambda: True)
        side.compare("division", lambda: 6 // (watched if side.is_watched else alone), **options)
    return faults_of(play)


class Comparison(unittest.TestCase):
    def test_only_an_equal_result_is_right(self):
        self.assertEqual([len(comparing(1, watched)) for watched in (1, 2, 0)], [0, 1, 1])

    def test_two_failures_do_not_agree(self):
        self.assertRaises(ZeroDivisionError, comparing, 0, 0)

    def test_an_unavoidable_result_must_occur_and_only_when_watched(self):
        self.assertEqual(comparing(1, 2, unavoidable=3), [])
        self.assertEqual(len(comparing(2, 2, unavoidable=3)), 1)
        self.assertRaises(AssertionError, comparing, 1, 1, unavoidable=3)

    def test_a_case_needs_an_operation_and_evidence_of_watching(self):
        self.assertRaises(AssertionError, faults_of, lambda side: side.compare("nothing", lambda: 1))
        self.assertRaises(AssertionError, faults_of, lambda side: side.confirm("it watches", lambda: True))


if __name__ == "__main__":
    unittest.main()
