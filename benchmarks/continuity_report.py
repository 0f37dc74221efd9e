"""Prints the table of the benchmarks of continuity, and fails if a client has had an error that it must not get. Usage: continuity_report.py FOLDER"""

import sys
from bisect import bisect_right
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from statistics import median

CLIENTS = ("pgbench", "django", "hibernate", "pgx")
UNPLANNED = ("killed leader", "silent leader")


@dataclass
class Event:
    """What the transactions have seen that ended between its start and that of the next one."""

    start_millis: int
    kind: str
    longest_millis: int = 0
    errors: Counter[tuple[str, str]] = field(default_factory=Counter)


def read_events(folder: Path) -> list[Event]:
    """The first one is the time before all others."""
    lines = (line.split(maxsplit=1) for line in (folder / "events").read_text().splitlines())
    events = [Event(0, "none"), *(Event(int(start), kind) for start, kind in lines)]
    for client in CLIENTS:
        for line in (folder / f"{client}.outcomes").read_text().splitlines():
            start, millis, outcome = line.split()
            event = events[bisect_right(events, int(start) + int(millis), key=lambda each: each.start_millis) - 1]
            event.longest_millis = max(event.longest_millis, int(millis))
            if outcome != "ok":
                event.errors[client, outcome] += 1
    return events


def main() -> None:
    events = read_events(Path(sys.argv[1]))
    print(f"| Event | Count | Longest transaction, s: median | worst | Errors: {' | '.join(CLIENTS)} |")
    print("|---|" + "--:|" * (3 + len(CLIENTS)))
    for kind in dict.fromkeys(event.kind for event in events[1:]):
        alike = [event for event in events if event.kind == kind]
        seconds = [event.longest_millis / 1000 for event in alike]
        errors = (sum(count for event in alike for (name, _), count in event.errors.items() if name == client) for client in CLIENTS)
        print(f"| {kind} | {len(alike)} | {median(seconds):.2f} | {max(seconds):.2f} | {' | '.join(map(str, errors))} |")
    forbidden = [
        f"{event.kind} at {event.start_millis}: {client} has got {outcome} {count} times"
        for event in events
        for (client, outcome), count in event.errors.items()
        if event.kind not in UNPLANNED or client == "pgbench" or outcome != "40001"
    ]
    if forbidden:
        sys.exit("\n".join(forbidden))


main()
