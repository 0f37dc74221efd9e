"""The time of large statements and of a migration."""

import base64
import os
from collections.abc import Iterator
from functools import partial

from harness.failure import check
from harness.figures import SECONDS, Row
from harness.load import Load, Script, longest_seconds
from harness.programs import timed
from harness.scenario import Figures, Scenario, Sides, Trial

FOUR_STATEMENTS = "CREATE TABLE {0} (id serial PRIMARY KEY); ALTER TABLE {0} ADD v text; CREATE INDEX ON {0} (v); INSERT INTO {0} (v) VALUES ('a');"
OTHER_WRITES = Script("INSERT INTO other VALUES (1)", setup="CREATE TABLE other (n int)")
# Autovacuum of one system would run while the other is measured, and do a part of its own next statement's work.
COLUMNS = "(id int PRIMARY KEY, v text) WITH (autovacuum_enabled = off)"


def migration(trial: Trial) -> Iterator[Row]:
    """All statements are in one transaction."""
    file = trial.lab.space.write("migration.sql", "\n".join(["BEGIN;", *(FOUR_STATEMENTS.format(f"t{n}") for n in range(250)), "COMMIT;"]))

    def job(name: str) -> Figures:
        endpoint = trial.lab.endpoint(name)
        endpoint.sql("CREATE SCHEMA migration")
        seconds = timed(lambda: endpoint.sql("SET search_path = migration", rf"\i '{file}'"))
        endpoint.sql("DROP SCHEMA migration CASCADE")
        trial.lab.await_replay(name)
        trial.lab.check_leaders()
        return {("elapsed", SECONDS): seconds}

    return trial.in_rounds(job)


def large(trial: Trial) -> Iterator[Row]:
    """Meanwhile another client writes to another table 20 times a second."""
    megabytes, rows = trial.options.megabytes, trial.options.rows
    file = trial.lab.space.new_path("input")
    with file.open("wb") as lines:
        lines.writelines(b"%d\t%s\n" % (n, base64.b64encode(os.urandom(744))) for n in range(1000 * megabytes))
    statements = {
        f"INSERT … SELECT of {rows:,} rows": f"INSERT INTO inserted SELECT n, md5(n::text) FROM generate_series(1, {rows}) n",
        f"COPY of {megabytes:,} MB": rf"\copy copied FROM '{file}'",
        "CREATE INDEX on these rows": "CREATE INDEX ON copied (md5(v))",
        "CREATE INDEX CONCURRENTLY": "CREATE INDEX CONCURRENTLY ON copied (md5(v || 'x'))",
    }

    def job(name: str) -> Figures:
        endpoint = trial.lab.endpoint(name)
        trial.lab.create_tables(name, OTHER_WRITES)
        endpoint.sql(f"CREATE TABLE copied {COLUMNS}", f"CREATE TABLE inserted {COLUMNS}")
        figures = {}
        for case, statement in statements.items():
            os.sync()  # The previous statement may have left data that are not on disk yet.
            others = Load(trial.lab.space, endpoint, OTHER_WRITES, 1, "--rate=20")
            figures[case, SECONDS] = seconds = timed(partial(endpoint.sql, statement))
            figures[f"{case}: until all standbys have it", SECONDS] = seconds + timed(lambda: trial.lab.await_replay(name))
            figures[f"{case}: longest other write", SECONDS] = longest_seconds(others.finish())
        counts = endpoint.sql("SELECT (SELECT count(*) FROM copied), (SELECT count(*) FROM inserted)", "DROP TABLE copied, inserted")
        check(counts == f"{1000 * megabytes}|{rows}", f"{name} has these numbers of rows: {counts}")
        trial.lab.check_leaders()
        return figures

    return trial.in_rounds(job)


AGAINST_BASELINE = partial(Scenario, sides=Sides.ENDPOINTS, systems=("leader",), rivals=("baseline",))
SCENARIOS = {
    "migration": AGAINST_BASELINE("migration of 1,000 statements", migration, defaults={"rounds": 6}),
    "large": AGAINST_BASELINE("large statements", large, defaults={"rounds": 1, "megabytes": 1000, "rows": 1_000_000}),
}
