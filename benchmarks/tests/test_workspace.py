"""No process and no folder outlasts a workspace."""

import contextlib
import io
import signal
import tempfile
import unittest
from pathlib import Path

from harness.failure import Failure
from harness.workspace import workspace


class WorkspaceTest(unittest.TestCase):
    def setUp(self) -> None:
        self.logs = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def test_ctrl_c_ends_a_paused_process_and_a_second_one_does_not_interrupt_that(self) -> None:
        with self.assertRaises(SystemExit) as ended, workspace(self.logs) as space:
            process = space.spawn(space.folder / "sleep.log", "sleep", 600)
            process.send_signal(signal.SIGSTOP)
            space.clean_up.callback(signal.raise_signal, signal.SIGINT)
            signal.raise_signal(signal.SIGINT)
        self.assertEqual((ended.exception.code, process.returncode, space.folder.exists()), (130, -signal.SIGTERM, False))

    def test_after_a_failure_only_the_logs_stay(self) -> None:
        with self.assertRaises(Failure), workspace(self.logs) as space:
            space.write("node.log", "the cause")
            space.write("password", "secret")
            raise Failure("no leader")
        self.assertEqual(([file.name for file in self.logs.iterdir()], space.folder.exists()), (["node.log"], False))
