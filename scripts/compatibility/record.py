"""The recorded facts, in one sorted file for each topic, and their comparison with new answers."""

import json
from dataclasses import asdict
from pathlib import Path
from typing import get_args

from .answer import Answer, CheckError, Topic
from .facts import TYPE_MARK, facts_of

FILES: dict[Topic, Path] = {topic: Path(__file__).parent / f"recorded/{topic}.txt" for topic in get_args(Topic)}


def write(answers: list[Answer]) -> None:
    """Replaces the recorded facts."""
    for topic, file in FILES.items():
        facts = _facts(topic, answers)
        file.write_text("".join(f"{fact}\n" for fact in sorted(facts - _implied(facts))), encoding="utf-8")


def read() -> dict[Topic, list[str]]:
    """Raises CheckError for an empty file, with which every checkout would pass."""
    recorded = {topic: file.read_text(encoding="utf-8").splitlines() for topic, file in FILES.items()}
    for topic, facts in recorded.items():
        if not facts:
            raise CheckError(f"{FILES[topic]} is empty")
    return recorded


def missing(recorded: dict[Topic, list[str]], answers: list[Answer]) -> list[str]:
    """The recorded facts that the answers lack, each with the name of its file."""
    lines = []
    for topic, expected in recorded.items():
        facts = _facts(topic, answers)
        lines += [f"{FILES[topic].name}: {fact}" for fact in sorted(set(expected) - facts - _implied(facts))]
    return lines


def keep_answers(answers: list[Answer], file: Path) -> None:
    """Writes the full answers, which show what a checkout has in the place of a missing fact."""
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps([asdict(answer) for answer in answers], indent=2))


def _facts(topic: Topic, answers: list[Answer]) -> set[str]:
    return {fact for answer in answers if answer.topic == topic for fact in facts_of(answer)}


def _implied(facts: set[str]) -> set[str]:
    return {fact.partition(TYPE_MARK)[0] for fact in facts if TYPE_MARK in fact}
