"""What the steps of full.py have shown, and on which commit."""

import json
import re
import sys
from collections.abc import Collection, Iterator
from dataclasses import asdict, dataclass, field
from pathlib import Path
from xml.etree import ElementTree

# Maven prints this after the last test of a class, including its nested classes.
CLASS_ENDED = re.compile(r"Tests run: .* in ([\w.]+IT)\b(?!\$)")
ANY_SKIP = re.compile(r"SKIPPED: .*")
# .ci/run ends with these lines, for what it could not install.
STAGE_SKIP = re.compile(r"SKIPPED in this run: .*")


def class_of(test: str) -> str:
    return re.split(r"[$#]", test)[0]


def outcomes(report: Path) -> Iterator[tuple[str, str]]:
    """CLASS#METHOD and passed, failed or skipped, for each test in a JUnit report. A class that skips itself before its first test lists none."""
    suite = ElementTree.parse(report).getroot()
    cases = suite.findall("testcase")
    if not cases:
        yield f"{suite.get('name')}#", "skipped"
    for case in cases:
        kinds = {child.tag for child in case}
        outcome = "failed" if kinds & {"failure", "error"} else "skipped" if "skipped" in kinds else "passed"
        yield f"{case.get('classname')}#{case.get('name')}", outcome


def wholes(test: str) -> set[str]:
    """The names under which a report lists this test if it is skipped: alone, with all its arguments, or with its class."""
    return {test, test.split("[")[0], test.split("(")[0], test.split("#")[0] + "#", class_of(test) + "#"}


@dataclass
class Record:
    """All attempts of one step on one commit."""

    commit: str
    outcome: str = "interrupted"
    failures: int = 0
    seconds: int = 0
    tests: dict[str, str] = field(default_factory=dict)
    passed_classes: list[str] = field(default_factory=list)
    messages: list[str] = field(default_factory=list)

    def end(self, code: int | None, log: str, reports: list[Path], skips_by_version: bool) -> None:
        """Adds an attempt. The code is None if it was interrupted."""
        self.tests = {test: outcome for test, outcome in self.tests.items() if class_of(test) in self.passed_classes}
        for report in reports:
            try:
                self.tests.update(outcomes(report))
            except ElementTree.ParseError:
                if code == 0:
                    raise
        # A message does not say which class has printed it, so none of this attempt counts as passed.
        self.messages = sorted(set((STAGE_SKIP if skips_by_version else ANY_SKIP).findall(log)))
        if not self.messages:
            reported = {class_of(test) for test in self.tests}
            incomplete = {class_of(test) for test, outcome in self.tests.items() if outcome != "passed"}
            self.passed_classes = sorted({*self.passed_classes, *CLASS_ENDED.findall(log)} & reported - incomplete)
        has_failed = bool(code) or "failed" in self.tests.values()
        self.outcome = "interrupted" if code is None else "failed" if has_failed else "skipped" if self.messages else "passed"
        self.failures += has_failed


class Results:
    """The latest record of each step, in a folder."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.file = folder / "results.json"
        try:
            stored = json.loads(self.file.read_text()) if self.file.exists() else {}
            self.records = {name: Record(**record) for name, record in stored.items()}
        except (ValueError, TypeError, AttributeError) as error:
            sys.exit(f"full.py: {self.file} is unreadable ({error}). Remove it to begin again")

    def begin(self, step: str, commit: str) -> Record:
        """The record to which the next attempt adds. Until that ends, the step has not passed. A step with nothing left to do runs whole again."""
        if step not in self.of(commit):
            self.records[step] = Record(commit)
        elif not self.open_steps([step], commit):
            self.records[step].passed_classes = []
        self.records[step].outcome = "interrupted"
        self.save()
        return self.records[step]

    def save(self) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        draft = self.file.with_suffix(".new")
        draft.write_text(json.dumps({name: asdict(record) for name, record in self.records.items()}, indent=1))
        draft.replace(self.file)

    def of(self, commit: str) -> dict[str, Record]:
        return {name: record for name, record in self.records.items() if record.commit == commit}

    def open_steps(self, steps: Collection[str], commit: str) -> list[str]:
        """The steps that have not passed. Those with skipped tests follow only when none is left, because these tests may pass in another."""
        passed = {name for name, record in self.of(commit).items() if record.outcome == "passed"}
        skipping = {step for step, _ in self.skipped(commit)}
        return [name for name in steps if name not in passed] or [name for name in steps if name in skipping]

    def skipped(self, commit: str) -> list[tuple[str, str]]:
        """Each step with what it has skipped on this commit, except the tests that have passed in another one."""
        records = self.of(commit)
        passed = {name for record in records.values() for test, outcome in record.tests.items() if outcome == "passed" for name in wholes(test)}
        skips = []
        for step, record in records.items():
            skips += [(step, message) for message in record.messages]
            skips += [(step, test) for test, outcome in record.tests.items() if outcome == "skipped" and test not in passed]
        return skips

    def is_whole(self, steps: Collection[str], commit: str) -> bool:
        return not self.open_steps(steps, commit)

    def table(self, steps: Collection[str], commit: str) -> str:
        """The workflow of a release looks for its last line."""
        row = "{:<20}{:<13}{:<10}{:>7}{:>7}{:>17}".format
        lines = [row("step", "result", "commit", "minutes", "tests", "failed attempts")]
        for step in steps:
            if record := self.records.get(step):
                passed = list(record.tests.values()).count("passed")
                lines.append(row(step, record.outcome, record.commit[:8], round(record.seconds / 60), passed or "", record.failures or ""))
            else:
                lines.append(row(step, "not run", "", "", "", ""))
        if skipped := self.skipped(commit):
            lines += ["", "Skipped, and passed in no other step:", *(f"{step}: {what}" for step, what in skipped)]
        lines += ["", f"Everything has passed on {commit}" if self.is_whole(steps, commit) else f"Not everything has passed on {commit}"]
        return "\n".join(line.rstrip() for line in lines)
