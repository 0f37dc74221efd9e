"""Runs copies of .ci/run and run-tests.sh, with stand-ins for the programs that they call."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent


class ScriptTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())) / "project"
        for folder in (".ci", "scripts"):
            shutil.copytree(ROOT / folder, self.root / folder)
        shutil.copy(ROOT / "run-tests.sh", self.root)

    def program(self, name, script):
        file = self.root / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(f"#!/usr/bin/env bash\n{script}\n")
        file.chmod(0o755)

    def call(self, *command, **variables):
        """Returns the exit code, and keeps the output."""
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("OMNISQL_")}
        environment = inherited | {"PATH": f"{self.root}/bin:{os.environ['PATH']}"} | variables
        done = subprocess.run(command, cwd=self.root, env=environment, capture_output=True, text=True, timeout=60)
        self.output = done.stdout + done.stderr
        return done.returncode


class KubernetesStageTest(ScriptTest):
    def setUp(self):
        super().setUp()
        self.program("run-tests.sh", 'echo "tests on ${KUBECONFIG:-K3s}"')
        self.program("bin/docker", "")
        run = self.root / ".ci/run"
        stand_ins = "lab=$PWD/lab\nfor name in install_{packages,helm,minio,api_server}; do eval \"$name() { :; }\"; done\n"
        run.write_text(run.read_text().replace("\ninstall_packages\n", f"\n{stand_ins}"))

    def test_a_lab_that_does_not_work_fails_the_stage(self):
        for broken in ("up", "kubeconfig"):
            with self.subTest(broken):
                self.program("lab", f'[ "$1" != {broken} ]')

                self.assertEqual(self.call(".ci/run", "kubernetes"), 1)
                self.assertNotIn("tests on", self.output)

    def test_the_tests_run_on_the_lab(self):
        self.program("lab", '[ "$1" != kubeconfig ] || echo the-lab')

        self.assertEqual(self.call(".ci/run", "kubernetes", KUBECONFIG="production"), 0)
        self.assertIn("tests on the-lab", self.output)

    def test_the_cluster_of_the_user_is_used_only_with_a_command_for_its_machines(self):
        self.assertEqual(self.call(".ci/run", "kubernetes", KUBECONFIG="production"), 0)
        self.assertIn("tests on K3s", self.output)

        self.assertEqual(self.call(".ci/run", "kubernetes", KUBECONFIG="trial", OMNISQL_E2E_MACHINE="machines"), 0)
        self.assertIn("tests on trial", self.output)


class LintStageTest(ScriptTest):
    def setUp(self):
        super().setUp()
        for program in ("cargo", "python3"):
            self.program(f"bin/{program}", "")
        run = self.root / ".ci/run"
        stand_ins = "for name in install_postgresql from_conda; do eval \"$name() { :; }\"; done\n"
        run.write_text(run.read_text().replace("\ninstall_packages\n", f"\n{stand_ins}"))
        self.call("git", "init")

    def test_findings_fail_the_run(self):
        self.program("run-tests.sh", '[ "$1" != lint ] || { echo a finding && exit 1; }')

        for stages in (["lint"], ["programs", "lint"]):
            with self.subTest(stages):
                self.assertEqual(self.call(".ci/run", *stages), 1)
                self.assertIn("a finding", self.output)
                self.assertIn("FAILED: .ci/run lint", self.output)

    def test_the_linters_read_a_copy_with_the_uncommitted_files(self):
        (self.root / "draft").write_text("not committed")
        self.program("run-tests.sh", 'cd "$(dirname "$0")" && cat draft && rm draft')

        self.assertEqual(self.call(".ci/run", "lint"), 0, self.output)
        self.assertIn("not committed", self.output)
        self.assertTrue((self.root / "draft").exists())


class MavenVersionTest(ScriptTest):
    def test_an_older_maven_is_refused_before_it_builds(self):
        (self.root / "pom.xml").touch()
        for version in ("3.8.7", "3.9.16"):
            self.program("bin/mvn", f"echo Apache Maven {version}")
            for command in (["./run-tests.sh"], ["scripts/build.sh", "node"]):
                with self.subTest(version=version, command=command):
                    self.assertEqual(1, self.call(*command))
                    self.assertIn(f"Maven 3.10 or newer is needed, but mvn is {version}", self.output)


class NamedClassesTest(ScriptTest):
    def setUp(self):
        super().setUp()
        self.program("bin/mvn", "echo Apache Maven 3.10.0; mkdir -p node/target/failsafe-reports; touch node/target/failsafe-reports/TEST-a.DamageIT.xml")

    def test_a_name_that_selects_nothing_fails(self):
        for option in ("-Dit.test=DamageIT,OtherIT", "-Dit.test=OtherIT#one", "-Dtest=OtherIT"):
            with self.subTest(option):
                self.assertEqual(self.call("./run-tests.sh", "cluster", option), 1)
                self.assertIn("no test of OtherIT has run", self.output)

    def test_no_name_is_needed(self):
        self.assertEqual(self.call("./run-tests.sh", "cluster"), 0, self.output)

    def test_methods_patterns_and_replaced_defaults_pass(self):
        for option in ("-Dit.test=DamageIT#one+two", "-Dit.test=Dam*,!OtherIT"):
            with self.subTest(option):
                self.assertEqual(self.call("./run-tests.sh", "random-sql", option), 0, self.output)
