"""Runs the scripts in a copy of the project, where no program can reach Google Cloud or a Kubernetes cluster.

The answers of the fake programs were written by a model, after the formats in Google's documents and in the source of gcloud. They are not
recordings of a real project. gcloud_sdk.py compares those of gcloud with Google's definitions.
Terraform is the real one, with a local state and the provider of terraform/check.
"""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import gcloud_sdk

ROOT = Path(__file__).resolve().parents[2]
REAL = "awk base64 basename bash cat chmod cp cut dirname grep gzip mkdir mktemp od openssl rm sed sort tar tee terraform tr".split()
FAKE = "curl docker gcloud gke-gcloud-auth-plugin kubectl mountpoint resize2fs sleep uname".split()


def output(value):
    """The answer of a program that succeeds."""
    return {"output": value if isinstance(value, str) else json.dumps(value)}


def error(message):
    """The answer of a program that fails."""
    return {"error": message}


class SandboxTest(unittest.TestCase):
    """A test whose PATH has only the programs of REAL and FAKE. A call of a fake program without a prepared answer fails the test."""

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.root = self.folder / "project"
        ignored = shutil.ignore_patterns("backend.tf", ".terraform*", "terraform.tf*", "*.auto.tfvars*", "target", "check")
        for name in ("compose", "crds", "gcp", "images", "manifests", "scripts", "terraform"):
            shutil.copytree(ROOT / name, self.root / name, symlinks=True, ignore=ignored)

        self.bin = self.folder / "bin"
        self.bin.mkdir()
        (self.bin / "python3").symlink_to(sys.executable)
        for name in REAL:
            (self.bin / name).symlink_to(shutil.which(name))
        for name in FAKE:
            fake = shlex.join([sys.executable, "-S", str(ROOT / "gcp/check/fake_program.py"), str(self.folder), name])
            (self.bin / name).write_text(f'#!/bin/sh\nexec {fake} "$@"\n')
            (self.bin / name).chmod(0o755)
        self.answers = []
        self.variables = {}
        for name in ("calls", "input", "unexpected"):
            (self.folder / name).touch()

    def tearDown(self):
        self.assertEqual("", (self.folder / "unexpected").read_text())

    def on(self, pattern, *answers):
        """Calls that match get these answers in turn, and then the last one again. A later rule takes precedence."""
        self.answers.append((pattern, answers or [output("")]))

    def script(self, *command, succeeds=True, stdin="", cwd="."):
        """Runs a command, checks its exit status and returns all that it printed."""
        (self.folder / "answers").write_text(json.dumps(self.answers))
        (self.folder / "calls").write_text("")
        environment = {
            "PATH": str(self.bin),
            "HOME": str(self.folder),
            # scripts/check-terraform.sh writes this file. It allows only the provider of terraform/check.
            "TF_CLI_CONFIG_FILE": os.environ["OMNISQL_CHECK_TERRAFORMRC"],
            "CHECKPOINT_DISABLE": "1",
            "GCE_METADATA_HOST": "127.0.0.1",
            **self.variables,
        }
        streams = {"input": stdin, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        result = subprocess.run(command, cwd=self.root / cwd, env=environment, timeout=300, check=False, **streams)
        self.assertEqual(succeeds, result.returncode == 0, result.stdout[-5000:])
        self.assertNotIn("Traceback", result.stdout)
        for call in self.calls("gcloud "):
            answers = next((answers for pattern, answers in reversed(self.answers) if re.match(pattern, call)), [])
            self.assertEqual([], gcloud_sdk.problems(call, [answer["output"] for answer in answers if "output" in answer]))
        return result.stdout

    def calls(self, pattern):
        """The calls of fake programs by the last command that match."""
        return [call for call in (self.folder / "calls").read_text().splitlines() if re.match(pattern, call)]
