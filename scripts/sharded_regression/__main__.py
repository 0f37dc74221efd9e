"""Compares the scripts, and prints the counts. check-sharded-regression.sh describes the use."""

import argparse
import contextlib
import signal
import sys
import time
from collections import Counter
from pathlib import Path

from . import script
from .cluster import Cluster, running_cluster
from .comparison import Comparison, clean_up
from .recording import Recording, Statement
from .verdict import Verdict
from .wire import Server, Session

SCRIPTS = """
    select select_into select_distinct select_distinct_on select_implicit select_having subselect union case join aggregates groupingsets window with
    limit tsrf portals prepare
    insert insert_conflict update delete merge returning copy2 copydml copyselect truncate transactions
    triggers plpgsql""".split()
COLUMNS = ["statements", *(verdict.value for verdict in Verdict), "across", "sharded", "spread", "seconds"]


def excused_in(name: str) -> Counter[tuple[str, str]]:
    lines = [line.split() for line in Path(__file__).with_name("excused.txt").read_text().splitlines()]
    return Counter((fingerprint, words[1]) for words in lines if words[:1] == [name] for fingerprint in words[2:])


def record(name: str, sources: Path, plain: Server) -> tuple[list[Statement], int]:
    """Returns the statements, and how many of them are those of the fixtures."""
    fixtures, text = script.read(sources, name)
    recording = Recording(plain, sources)
    recording.add(fixtures)
    first = len(recording.statements)
    recording.add(text)
    clean_up(plain)
    with contextlib.closing(Session(plain, {})) as session:
        recording.choose_keys(session)
    return recording.statements, first


def counts_of(verdicts: Counter[Verdict]) -> Counter[str]:
    return Counter({"statements": verdicts.total(), **{verdict.value: count for verdict, count in verdicts.items()}})


def compare(name: str, sources: Path, results: Path, plain: Server, cluster: Cluster) -> tuple[Counter[str], Counter[str]]:
    """Returns the counts of all statements, and of those that name a sharded table."""
    start, across = time.monotonic(), cluster.statements_across()
    statements, first = record(name, sources, plain)
    with (results / f"{name}.txt").open("w", buffering=1, errors="backslashreplace") as log:
        with contextlib.closing(Comparison(plain, cluster, excused_in(name), log)) as comparison:
            for position, statement in enumerate(statements):
                if position == first:
                    across = cluster.statements_across()
                comparison.run(statement, position >= first)
            comparison.finish()
    clean_up(plain)
    clean_up(cluster.router)
    counts = counts_of(comparison.verdicts)
    counts.update(across=cluster.statements_across() - across, seconds=round(time.monotonic() - start))
    counts.update(sharded=comparison.sharded_tables, spread=len(comparison.spread_tables))
    return counts, counts_of(comparison.verdicts_of_sharded)


def print_line(title: str, values: list[object]) -> None:
    print(f"{title:20}", *(f"{value:>10}" for value in values), flush=True)


def main() -> int:
    parser = argparse.ArgumentParser()
    for name in ("sources", "programs", "work", "results"):
        parser.add_argument(name, type=Path)
    parser.add_argument("names", nargs="*", default=SCRIPTS)
    options = parser.parse_args()
    if unknown := [name for name in options.names if not (options.sources / "sql" / f"{name}.sql").is_file()]:
        print(f"check-sharded-regression.sh: {options.sources}/sql has no script '{unknown[0]}'", file=sys.stderr)
        return 2
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    plain = Server(f"{options.work}/.s.PGSQL.5432")
    total, of_sharded = Counter[str](), Counter[str]()
    with running_cluster(options.work, options.programs, options.results) as cluster:
        print_line("script", [*COLUMNS])
        for name in options.names:
            counts, sharded_counts = compare(name, options.sources, options.results, plain, cluster)
            print_line(name, [counts[column] for column in COLUMNS])
            total += counts
            of_sharded += sharded_counts
    print_line("all", [total[column] for column in COLUMNS])
    print_line("on a sharded table", [of_sharded[column] for column in COLUMNS[: 1 + len(Verdict)]])
    print(f"Each statement and its verdict are in {options.results}")
    return 1 if total[Verdict.DIFFERENT.value] else 0


if __name__ == "__main__":
    sys.exit(main())
