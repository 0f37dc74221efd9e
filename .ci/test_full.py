"""Runs full.py in a repository of its own, whose .ci/run does what each test says."""

import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from full import STEPS

HERE = Path(__file__).resolve().parent
RUN = r"""#!/usr/bin/env bash
cd "$(dirname "$0")/.."
echo "$1 $OMNISQL_CI_POSTGRES $OMNISQL_CI_PASSED" >>target/calls
# report CLASS METHOD [ELEMENT]
report() {
  mkdir -p node/target/failsafe-reports
  echo "<testsuite><testcase classname='$1' name='$2'>${3:+<$3/>}</testcase></testsuite>" >"node/target/failsafe-reports/TEST-$1-$2.xml"
  echo "[INFO] Tests run: 1, Time elapsed: 1 s -- in $1"
}
# aborted CLASS: what Maven writes for a class that skips itself before its first test.
aborted() {
  mkdir -p node/target/failsafe-reports
  echo "<testsuite name='$1' tests='0'/>" >"node/target/failsafe-reports/TEST-$1.xml"
  echo "[INFO] Tests run: 0, Time elapsed: 1 s -- in $1"
}
if [ -f "target/$1-$OMNISQL_CI_POSTGRES" ]; then . "target/$1-$OMNISQL_CI_POSTGRES"; fi
"""


class FullTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "target").mkdir()
        (self.root / ".ci").mkdir()
        for name in ("full.py", "results.py"):
            shutil.copy(HERE / name, self.root / ".ci")
        (self.root / ".ci/run").write_text(RUN)
        (self.root / ".ci/run").chmod(0o755)
        (self.root / ".gitignore").write_text("target/\n")
        self.git("init", "-q")
        self.commit()

    def git(self, *arguments):
        return subprocess.check_output(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *arguments], cwd=self.root, text=True).strip()

    def commit(self):
        self.git("add", ".")
        self.git("commit", "-q", "--allow-empty", "--no-gpg-sign", "-m", "Change")
        self.head = self.git("rev-parse", "HEAD")

    def stage(self, name, script, version=17):
        (self.root / f"target/{name}-{version}").write_text(script)

    def full(self, *arguments):
        """Returns the exit code, and keeps the output and the calls of .ci/run."""
        calls = self.root / "target/calls"
        calls.write_text("")
        done = subprocess.run([sys.executable, "-B", self.root / ".ci/full.py", *arguments], capture_output=True, text=True, timeout=60)
        self.output = re.sub(" +", " ", done.stdout + done.stderr)
        self.calls = [call.strip() for call in calls.read_text().splitlines()]
        return done.returncode

    def test_every_step_runs_once_for_each_commit(self):
        self.assertEqual(self.full(), 0)
        self.assertEqual(len(self.calls), len(STEPS))
        self.assertTrue(self.output.endswith(f"\nEverything has passed on {self.head}\n"))
        self.assertEqual((self.full(), self.calls), (0, []))

        earlier = self.head
        self.commit()

        self.assertEqual(self.full("lint"), 1)
        self.assertIn(f"lint passed {self.head[:8]}", self.output)
        self.assertIn(f"java passed {earlier[:8]}", self.output)

    def test_after_a_failure_only_the_rest_runs_and_the_table_tells_of_it(self):
        self.stage("java", "report a.GoodIT one; report a.BadIT one; report a.BadIT two failure; exit 1")
        self.assertEqual(self.full(), 1)
        self.assertIn("campaign-6 passed", self.output)

        self.stage("java", "report a.BadIT one; report a.BadIT two")

        self.assertEqual((self.full(), self.calls), (0, ["java 17 a.GoodIT"]))
        self.assertIn(f"java passed {self.head[:8]} 0 3 1\n", self.output)

    def test_an_interruption_keeps_the_classes_that_have_ended(self):
        self.stage("java", "report a.GoodIT one; report 'a.HalfIT$Nested' one; echo '<test' >node/target/failsafe-reports/TEST-a.xml; kill $PPID; sleep 50")
        self.assertEqual(self.full(), 1)
        self.assertIn("java interrupted", self.output)
        self.assertIn("campaign-6 not run", self.output)

        self.stage("java", "")

        self.assertEqual(self.full(), 0)
        self.assertEqual(self.calls[0], "java 17 a.GoodIT")

    def test_an_interruption_ends_other_process_groups_and_lets_them_clean_up(self):
        self.stage("java", "set -m; (trap 'sleep 1; touch target/cleaned' EXIT; kill $PPID; while ((SECONDS < 50)); do sleep 0.1; done) & wait")

        self.assertEqual(self.full("java"), 1)

        self.assertTrue((self.root / "target/cleaned").exists())

    def test_a_step_that_hangs_fails_and_the_next_one_runs(self):
        self.stage("java", "sleep 500")

        self.assertEqual(self.full("--step-hours", "0.0005", "java", "lint"), 1)

        self.assertIn("java failed", self.output)
        self.assertEqual(self.calls[-1], "lint 17")

    def test_a_skipped_test_must_pass_in_another_step(self):
        self.stage("java", "report a.OneIT newer skipped; aborted a.TwoIT; report a.OneIT 'each(int)' skipped; echo 'SKIPPED: needs 19'")
        self.stage("cluster", "report a.OneIT other; report a.OneIT 'each(int)[1]'; report a.OneIT 'each(int)[2]' skipped", 18)
        self.assertEqual(self.full(), 1)
        skipped = self.output.split("other step:\n")[1].splitlines()[:-2]
        self.assertCountEqual(skipped, ["java: a.OneIT#newer", "java: a.TwoIT#", "cluster-18: a.OneIT#each(int)[2]"])

        self.stage("cluster", "report a.OneIT newer; report a.TwoIT any; report a.OneIT 'each(int)[2]'", 19)

        self.assertEqual(self.full("cluster-19"), 0)

    def test_skipped_tests_run_again_when_nothing_else_is_left(self):
        self.stage("java", "report a.GoodIT one; aborted a.LackingIT")
        self.stage("vm", "exit 1")
        self.assertEqual(self.full(), 1)
        self.stage("vm", "")
        self.assertEqual((self.full(), self.calls), (1, ["vm 17"]))

        self.stage("java", "report a.LackingIT one")

        self.assertEqual((self.full(), self.calls), (0, ["java 17 a.GoodIT"]))

    def test_another_version_does_not_make_up_for_what_a_stage_lacks(self):
        self.stage("java", "report a.StoreIT one")
        self.stage("cluster", "aborted a.StoreIT; echo 'SKIPPED: no MinIO'; echo 'SKIPPED in this run: no MinIO'", 18)

        self.assertEqual(self.full(), 1)

        self.assertIn("cluster-18: SKIPPED in this run: no MinIO", self.output)

    def test_a_step_that_has_passed_runs_whole_when_it_is_named(self):
        self.stage("java", "report a.GoodIT one")
        self.assertEqual(self.full(), 0)

        self.assertEqual((self.full("java"), self.calls), (0, ["java 17"]))

    def test_a_failed_test_fails_its_step_whatever_the_exit_code(self):
        self.stage("java", "report a.BadIT one failure")

        self.assertEqual(self.full(), 1)

        self.assertIn("java failed", self.output)

    def test_no_process_outlives_its_step(self):
        self.stage("java", "(trap 'touch target/ended' EXIT; touch target/began; sleep 50) & until [ -f target/began ]; do sleep 0.1; done")

        self.full("java")

        self.assertTrue((self.root / "target/ended").exists())

    def test_results_that_would_change_the_clone_are_refused_before_the_first_step(self):
        self.assertEqual((self.full("--results", self.root / "results"), self.calls), (1, []))

        self.assertIn("differ from the commit:\n?? results/", self.output)

    def test_a_message_of_a_skip_fails_its_step(self):
        self.stage("upgrade", "echo 'SKIPPED: no history' >&2; report a.UpgradeIT one")

        self.assertEqual(self.full(), 1)
        self.assertIn("upgrade: SKIPPED: no history", self.output)
        self.assertEqual((self.full(), self.calls), (1, ["upgrade 17"]))

    def test_changed_files_have_no_result(self):
        self.stage("lint", "touch new")

        self.assertEqual((self.full(), self.calls), (1, ["lint 17"]))
        self.assertEqual((self.full(), self.calls), (1, []))
        self.assertIn("differ from the commit", self.output)
        (self.root / "new").unlink()
        self.full("--table")
        self.assertIn("lint interrupted", self.output)

    def test_every_step_is_a_stage(self):
        stages = re.findall(r"^stage_(\w+)\(\)", (HERE / "run").read_text() + (HERE / "full-stages.sh").read_text(), re.MULTILINE)

        # The steps formats and cluster include the stage versions.
        self.assertCountEqual({step.stage for step in STEPS.values()} | {"versions"}, stages)
