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


def class_of(test: str) -> str:
    return re.split(r"[$#]", test)[0]


def outcomes(report: Path) -> Iterator[tuple[str, str]]:
    """CLASS#METHOD and passed, failed or skipped, for each test in a JUnit report."""
    for case in ElementTree.parse(report).iter("testcase"):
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
        self.messages = [] if skips_by_version else sorted(set(re.findall(r"SKIPPED: .*", log)))
        if not self.messages:
            reported = {class_of(test) for test in self.tests}
            incomplete = {class_of(test) for test, outcome in self.tests.items() if outcome != "passed"}
            self.passed_classes = sorted({*self.passed_classes, *CLASS_ENDED.findall(log)} & reported - incomplete)
        self.outcome = "interrupted" if code is None else "failed" if code else "skipped" if self.messages else "passed"
        self.failures += self.outcome == "failed" or "failed" in self.tests.values()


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
        """The record to which the next attempt adds. Until that ends, the step has not passed."""
        if step not in self.records or self.records[step].commit != commit:
            self.records[step] = Record(commit)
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
        passed = {name for name, record in self.of(commit).items() if record.outcome == "passed"}
        return [name for name in steps if name not in passed]

    def skipped(self, commit: str) -> list[str]:
        """What steps have skipped on this commit, except the tests that have passed in another one."""
        records = self.of(commit)
        passed = {name for record in records.values() for test, outcome in record.tests.items() if outcome == "passed" for name in wholes(test)}
        lines = []
        for step, record in records.items():
            lines += [f"{step}: {message}" for message in record.messages]
            lines += [f"{step}: {test}" for test, outcome in record.tests.items() if outcome == "skipped" and test not in passed]
        return lines

    def is_whole(self, steps: Collection[str], commit: str) -> bool:
        return not self.open_steps(steps, commit) and not self.skipped(commit)

    def table(self, steps: Collection[str], commit: str) -> str:
        """The workflow of a release looks for its last line."""
        row = "{:<16}{:<13}{:<10}{:>7}{:>7}{:>17}".format
        lines = [row("step", "result", "commit", "minutes", "tests", "failed attempts")]
        for step in steps:
            if record := self.records.get(step):
                passed = list(record.tests.values()).count("passed")
                lines.append(row(step, record.outcome, record.commit[:8], round(record.seconds / 60), passed or "", record.failures or ""))
            else:
                lines.append(row(step, "not run", "", "", "", ""))
        if skipped := self.skipped(commit):
            lines += ["", "Skipped, and passed in no other step:", *skipped]
        lines += ["", f"Everything has passed on {commit}" if self.is_whole(steps, commit) else f"Not everything has passed on {commit}"]
        return "\n".join(line.rstrip() for line in lines)
