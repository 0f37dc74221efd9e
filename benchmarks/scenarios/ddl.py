"""What one DDL statement a second costs the other clients of a database with much stored code."""

import time
from collections.abc import Iterator
from itertools import batched, count

from harness.endpoint import PATIENCE, Session
from harness.figures import PER_SECOND, SECONDS, Row
from harness.load import Load, Script
from harness.scenario import Scenario, Trial
from harness.turns import Turn, in_turns, sample_of
from harness.workspace import stop

WITH_DDL, WITHOUT_DDL = "with DDL", "without DDL"
PLACES = "leader", "gateway"
CONNECTIONS = 16
TRIGGERS_PER_TABLE = 10
STATEMENTS_PER_REQUEST = 500
COUNTERS = Script(
    "\\set k random(1, 10000)\nSELECT v FROM counter WHERE k = :k;\nUPDATE counter SET v = v + 1 WHERE k = :k;\n",
    setup="CREATE TABLE counter (k int PRIMARY KEY, v int); INSERT INTO counter SELECT generate_series(1, 10000), 0",
)


def ddl(trial: Trial) -> Iterator[Row]:
    """--rows is the number of functions, of views and of triggers. The clients' table has none of them. The target is a ratio of 0.8."""
    lab, options = trial.lab, trial.options
    requests = (r" \; ".join(batch) + ";\n" for batch in batched(_schema(options.rows), STATEMENTS_PER_REQUEST, strict=False))
    file = lab.space.write("schema.sql", "".join(requests))
    lab.endpoint("leader").sql(PATIENCE, rf"\i '{file}'", "ANALYZE")
    lab.create_tables("leader", COUNTERS)
    changes = _changes(options.rows)
    _warm_up(trial, changes)
    for place in PLACES:
        yield from _measure(trial, place, changes)
    lab.check_leaders()


def _schema(size: int) -> Iterator[str]:
    for n in range(size):
        table = _table(n)
        if n % TRIGGERS_PER_TABLE == 0:
            yield f"CREATE TABLE {table} (customer int, region int, cents bigint, discount int)"
        yield _function(n, version=0)
        yield f"CREATE VIEW revenue_{n} AS SELECT customer, sum(cents) AS cents FROM {table} WHERE region = {n} GROUP BY customer"
        yield f"CREATE TRIGGER discount_{n} BEFORE UPDATE ON {table} FOR EACH ROW EXECUTE FUNCTION discount_{n}()"


def _table(n: int) -> str:
    return f"invoice_{n // TRIGGERS_PER_TABLE}"


def _function(n: int, version: int) -> str:
    """A trigger function of about 1 KB."""
    condition = f"EXISTS (SELECT FROM {_table(n)} WHERE customer = NEW.customer AND region = {n} AND cents > {version}"
    rules = " ".join(f"IF {condition} + {1000 * percent}) THEN NEW.discount := {percent}; END IF;" for percent in range(1, 8))
    return f"CREATE OR REPLACE FUNCTION discount_{n}() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN {rules} RETURN NEW; END$$"


def _changes(size: int) -> Iterator[str]:
    for version in count(1):
        yield f"CREATE VIEW report_{version} AS SELECT max(cents) FROM revenue_{version % size}"
        yield _function(version % size, version)


def _start_load(trial: Trial, place: str) -> Load:
    load = Load(trial.lab.space, trial.lab.endpoint(place), COUNTERS, CONNECTIONS, f"--protocol={trial.options.protocol}")
    load.await_transactions()
    return load


def _warm_up(trial: Trial, changes: Iterator[str]) -> None:
    """Both places at once, and with DDL, so that the nodes compile the code of both kinds of turn."""
    loads = [_start_load(trial, place) for place in PLACES]
    session = Session(trial.lab.space, trial.lab.endpoint("gateway"))
    _change(session, changes, trial.options.warm_up)
    stop(session.process)
    for load in loads:
        load.finish()


def _measure(trial: Trial, place: str, changes: Iterator[str]) -> Iterator[Row]:
    """The load never pauses. Each turn follows a second of its kind that does not count, because the previous turn may still have effects."""
    load, session = _start_load(trial, place), Session(trial.lab.space, trial.lab.endpoint(place))
    turns: dict[str, list[Turn]] = {name: [] for name in trial.names}
    durations: list[float] = []
    for name in in_turns(trial.names, trial.options.rounds):
        for seconds in (1, trial.options.seconds):
            start = time.time()
            if name == WITH_DDL:
                durations += _change(session, changes, seconds)
            else:
                time.sleep(seconds)
        end = time.time()
        turns[name].append(Turn(0, start, end, end - start))
    stop(session.process)
    transactions = load.finish()
    yield from trial.rows(f"{CONNECTIONS} clients of the {place}", PER_SECOND, {name: sample_of(transactions, each) for name, each in turns.items()})
    yield trial.row(f"a DDL statement at the {place}", SECONDS, *durations)


def _change(session: Session, changes: Iterator[str], seconds: int) -> list[float]:
    """Runs one statement a second, and returns their durations. One that takes longer delays the next."""
    durations: list[float] = []
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        due = time.monotonic() + 1
        durations.append(session.ask(next(changes)).seconds)
        time.sleep(max(0, due - time.monotonic()))
    return durations


SCENARIOS = {
    "ddl": Scenario(
        "reads and updates beside DDL and much stored code",
        ddl,
        systems=(WITH_DDL,),
        rivals=(WITHOUT_DDL,),
        defaults={"rows": 5000, "rounds": 3, "seconds": 4},
        lab=None,
    )
}
