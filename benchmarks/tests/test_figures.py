"""Statistics, pgbench's log, turns and the report."""

import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

from harness import report
from harness.failure import Failure
from harness.figures import PER_SECOND, SECONDS, Row, Sample
from harness.load import Transaction
from harness.turns import Turn, in_turns, sample_of
from scenarios.continuity import Event, attribute

RATES = Row.of("a < b", "1 connection", PER_SECOND, [("leader", Sample([900, 1100], [1, 2])), ("baseline", Sample([500, 500], [3, 4]))])
TIME = Row.of("start", "elapsed", SECONDS, [("node", Sample.of([2.5], SECONDS))])


class StatisticsTest(unittest.TestCase):
    def test_what_slows_both_in_the_same_turn_is_no_error(self) -> None:
        self.assertEqual(Sample([10, 30]).relative_to(Sample([20, 60])), (0.5, 0))

    def test_the_margin_is_two_standard_errors(self) -> None:
        self.assertEqual(Sample([9, 11]).relative_to(Sample([10, 10])), (1, 0.2))

    def test_one_turn_has_no_margin_and_a_rival_with_zero_no_ratio(self) -> None:
        self.assertEqual(Sample([3]).relative_to(Sample([2])), (1.5, None))
        self.assertEqual(Sample([3]).relative_to(Sample([0])), (None, None))

    def test_the_highest_percentile_of_few_values_is_the_worst(self) -> None:
        self.assertEqual([Sample([], [4, 1, 3, 2]).percentile(share) for share in (0.5, 0.99)], [3, 4])


class LogTest(unittest.TestCase):
    def test_a_line_has_the_end_and_the_duration(self) -> None:
        self.assertEqual(Transaction.parse("0 199 2500 0 1000 250000\n"), Transaction(1000.25, 0.0025))

    def test_the_wait_for_a_fixed_rate_does_not_count(self) -> None:
        self.assertEqual(Transaction.parse("0 199 2500 0 1000 250000 500\n").seconds, 0.002)

    def test_a_failed_transaction_has_an_outcome(self) -> None:
        self.assertEqual(Transaction.parse("3 7 failed 0 1000 0 12\n"), Transaction(1000, 0, "40001"))


class TurnsTest(unittest.TestCase):
    def test_the_order_alternates(self) -> None:
        self.assertEqual("".join(in_turns("abc", 3)), "abccbaabc")

    def test_the_run_in_does_not_count_and_a_transaction_across_a_pause_has_no_latency(self) -> None:
        transactions = [Transaction(10.5, 0.25), Transaction(11.5, 5), Transaction(12, 0.5), Transaction(13.5, 0.25)]
        self.assertEqual(sample_of(transactions, [Turn(resumed=10, start=11, end=13, spent=2)]), Sample([1], [500]))

    def test_turns_without_a_transaction_are_a_failure(self) -> None:
        with self.assertRaisesRegex(Failure, "--turn-millis"):
            sample_of([], [Turn(10, 11, 13, 2)])


class ContinuityTest(unittest.TestCase):
    def test_a_transaction_counts_for_the_event_in_which_it_ends(self) -> None:
        events = [Event("handover", 0), Event("killed leader", 10)]
        attribute(events, {"pgx": [Transaction(9, 1), Transaction(11, 3, "40001")]})
        self.assertEqual([(event.longest_seconds, event.errors.total()) for event in events], [(1, 0), (3, 1)])

    def test_only_a_library_may_get_40001_and_only_at_an_unplanned_change(self) -> None:
        for kind, client, outcome, count in (
            ("killed leader", "pgx", "40001", 0),
            ("killed leader", "pgx", "lost", 1),
            ("killed leader", "pgbench", "40001", 1),
            ("handover", "pgx", "40001", 1),
        ):
            event = Event(kind, 0)
            attribute([event], {client: [Transaction(1, 1, outcome)]})
            self.assertEqual(len(event.forbidden_errors()), count, (kind, client, outcome))


class ReportTest(unittest.TestCase):
    def test_a_line_has_both_sides_or_only_the_system(self) -> None:
        self.assertEqual(report.table_line(RATES), "| a < b | 1 connection | leader / baseline | 1,000 / 500 | per second | 2.00 ± 0.40 | 2 / 4 | 2 / 4 |")
        self.assertEqual(report.table_line(TIME), "| start | elapsed | node | 2.5 | s |  | 2,500 | 2,500 |")

    def test_the_chart_is_valid_with_and_without_rates(self) -> None:
        for rows, bars in (([RATES, TIME], 1), ([TIME], 0)):
            self.assertEqual(len(ElementTree.fromstring(report.chart("machine", rows)).findall("{*}rect[@x]")), bars)

    def test_results_can_be_read_again_and_another_file_is_named(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        report.save(folder, "machine", [RATES, TIME])
        self.assertEqual(report.load([folder / "results.json"]), ("machine", [RATES, TIME]))
        with self.assertRaisesRegex(Failure, "table.md is no results.json"):
            report.load([folder / "table.md"])
