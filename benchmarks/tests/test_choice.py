"""From the arguments to the scenarios, their rivals and their servers."""

import contextlib
import io
import re
import shlex
import unittest
from argparse import Namespace

from harness import choice
from harness.failure import Failure
from harness.options import parser_for
from harness.programs import ROOT
from harness.scenario import Pair
from scenarios import SCENARIOS


def parse(arguments: str) -> Namespace:
    return parser_for(SCENARIOS).parse_intermixed_args(shlex.split(arguments.replace("FOLDER", shlex.quote(str(ROOT)))))


def pairs(arguments: str) -> dict[str, list[Pair]]:
    options = parse(arguments)
    return {name: choice.pairs_of(scenario, options) for name, scenario in choice.choose(SCENARIOS, options).items()}


class ChoiceTest(unittest.TestCase):
    def test_each_scenario_has_its_own_rival(self) -> None:
        self.assertEqual(pairs("reads status"), {"reads": [("follower", "pgbouncer")], "status": [("cluster", "none")]})

    def test_another_checkout_is_the_rival_of_all_that_take_one(self) -> None:
        expected = {"reads": [("follower", "other-follower")], "start": [("node", "other-node")], "snapshot": [("node", "pg_basebackup")]}
        self.assertEqual(pairs("reads start snapshot --other-checkout FOLDER"), expected)

    def test_each_given_system_meets_each_given_rival(self) -> None:
        expected = {"upserts": [("leader", "single"), ("leader", "other-leader")], "failover": [("cluster", "other-cluster")]}
        self.assertEqual(pairs("upserts failover --rivals single,other-leader"), expected)

    def test_scenarios_run_in_the_order_of_the_list_and_share_their_servers(self) -> None:
        groups = choice.by_lab(choice.choose(SCENARIOS, parse("move backup failover snapshot upserts cold router-keys")))
        self.assertEqual([list(group) for group in groups], [["cold", "upserts", "failover"], ["snapshot"], ["backup"], ["router-keys", "move"]])

    def test_a_given_size_replaces_the_default_of_the_scenario(self) -> None:
        options = choice.options_of(SCENARIOS["large"], parse("large --rows 500"))
        self.assertEqual((options.rows, options.megabytes), (500, 1000))

    def test_options_that_cannot_work_are_refused(self) -> None:
        for arguments, message in {
            "backup --rivals haproxy": "takes --systems or --rivals",
            "upserts --rivals baseline --other-checkout FOLDER": "uses the second cluster",
            "upserts --rounds 3": "takes --rounds",
            "tpcb --rivals follower": "share their tables",
        }.items():
            with self.subTest(arguments), self.assertRaisesRegex(Failure, message):
                pairs(arguments)

    def test_a_wrong_value_is_named(self) -> None:
        for arguments in ("upsert", "upserts --turns 0", "upserts --rivals oracle", "upserts --other-setting X", "upserts --other-checkout /nowhere"):
            with self.subTest(arguments), contextlib.redirect_stderr(io.StringIO()) as errors:
                self.assertRaises(SystemExit, parse, arguments)
                self.assertIn(f"'{arguments.split()[-1]}'", errors.getvalue())

    def test_the_commands_of_the_manual_are_accepted(self) -> None:
        manual = "\n".join(page.read_text(encoding="utf-8") for page in (ROOT / "docs").rglob("*.md")).replace("\\\n", " ")
        commands = re.findall(r"benchmarks/compare\.py (\w[^`\n]*)", manual)
        self.assertTrue(commands)
        for command in commands:
            with self.subTest(command):
                self.assertTrue(pairs(command))
