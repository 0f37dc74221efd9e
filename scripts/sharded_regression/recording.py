"""Lets psql run a script on the plain server, through a relay. That gives its statements, and the values from which shard keys are chosen."""

import itertools
import json
import os
import select
import socket
import subprocess
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

from . import script
from .wire import ANSWER_SECONDS_MAX, Answer, Channel, Report, Server, Session, decode, encode, literal

SETTINGS = {"TimeZone": "America/Los_Angeles", "createrole_self_grant": "set,inherit"}
# After the others a query must not come, because it could take the snapshot of their transaction.
TAGS_OF_DATA = ("CREATE", "ALTER", "SELECT", "INSERT", "UPDATE", "DELETE", "MERGE", "COPY", "DO", "CALL", "EXPLAIN")


@dataclass(frozen=True)
class Key:
    """How a table gets sharded. Rows from the bound on are in group 2."""

    table: str
    column: str
    type: str
    bound: str


@dataclass
class Statement:
    """A query string of psql, with the data of its COPY FROM, its error on the plain server, and the tables that it creates."""

    sql: str
    inputs: tuple[bytes, ...]
    is_first_of_session: bool
    error: Report | None
    keys: list[Key] = field(default_factory=list)


@dataclass
class Column:
    """Linked are the columns at the other ends of its foreign keys, as the ids of their tables and their names."""

    type: str
    values: set[str] = field(default_factory=set)
    is_diverse: bool = False
    linked: set[tuple[str, str]] = field(default_factory=set)


@dataclass
class Table:
    """Its columns are those that could be its shard key during its whole life. None until a statement has named it."""

    name: str
    creator: Statement
    columns: dict[str, Column] | None = None


def array(names: set[str]) -> str:
    return f"ARRAY[{', '.join(map(literal, sorted(names)))}]::name[]"


def allows_query(answer: Answer) -> bool:
    """Whether the comparison can send a query of its own after this answer."""
    return answer.status != "E" and bool(answer.tags) and answer.tags[-1].startswith(TAGS_OF_DATA)


class Recording:
    def __init__(self, plain: Server, sources: Path) -> None:
        self.plain = plain
        self.sources = sources
        self.statements: list[Statement] = []
        self.tables: dict[str, Table] = {}
        self.earlier_tables: set[str] = set()

    def add(self, text: str) -> None:
        """Runs psql with this input."""
        self.earlier_tables = set(self.tables)
        with tempfile.TemporaryDirectory() as folder, socket.create_server(f"{folder}/.s.PGSQL.5432", family=socket.AF_UNIX) as listener:
            Path(folder, "input.sql").write_bytes(encode(text))
            environment = os.environ | {"PG_ABS_SRCDIR": str(self.sources), "PG_ABS_BUILDDIR": folder}
            command = ["psql", "-X", "-q", "-h", folder, "-p", "5432", "-U", "app", "-f", "input.sql", "omnisql"]
            with subprocess.Popen(command, cwd=folder, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as psql:
                while psql.poll() is None:
                    if select.select([listener], [], [], 0.05)[0]:
                        self.relay(Channel(listener.accept()[0]), listener)
            if psql.returncode != 0:
                raise RuntimeError(f"psql has ended with code {psql.returncode} after: {self.statements[-1:]}")

    def relay(self, client: Channel, listener: socket.socket) -> None:
        """Serves one session of psql. With \\connect it opens the next one before it ends this."""
        session, is_first = Session(self.plain, SETTINGS), True
        try:
            client.read_body()
            for message in session.greeting:
                client.write(*message)
            while listener not in select.select([client.connection, listener], [], [], ANSWER_SECONDS_MAX)[0]:
                kind, body = client.read()
                if kind != b"Q":
                    return
                try:
                    self.record(decode(body[:-1]), client, session, is_first)
                    is_first = False
                except ConnectionError:  # A script of a newer minor version may crash the server with the defect that it tests.
                    print(f"Left out, because it crashes the plain server: {' '.join(decode(body[:-1]).split())[:100]}")
                    session.close()
                    session, is_first = self.session_after_crash(), True
                    client.write(b"E", b"SERROR\0CXX000\0Mleft out\0\0")
                    client.write(b"Z", b"I")
        finally:
            session.close()
            client.close()

    def session_after_crash(self) -> Session:
        deadline = time.monotonic() + ANSWER_SECONDS_MAX
        while True:
            time.sleep(1)
            try:
                return Session(self.plain, SETTINGS)
            except ConnectionError:
                if time.monotonic() > deadline:
                    raise

    def record(self, sql: str, client: Channel, session: Session, is_first: bool) -> None:
        inputs = []

        def pass_on(kind: bytes, body: bytes) -> None:
            client.write(kind, body)
            if kind == b"G":
                inputs.append(b"".join(body for _, body in itertools.takewhile(lambda message: message[0] == b"d", iter(client.read, None))))
                session.channel.write(b"d", inputs[-1])
                session.channel.write(b"c")

        answer = session.exchange(sql, pass_on)
        self.statements.append(Statement(sql, tuple(inputs), is_first, answer.error))
        if allows_query(answer):
            self.observe(session, answer)

    def observe(self, session: Session, answer: Answer) -> None:
        statement = self.statements[-1]
        names = script.names(statement.sql)
        named = session.rows(f"SELECT id, full_name FROM oracle.script_table WHERE is_plain AND name = ANY ({array(names)})")
        if answer.tags[-1].startswith("SELECT"):  # A query may show what a trigger has written, but the large fixtures need no second look.
            named = [(table, name) for table, name in named if table not in self.earlier_tables]
        if not named:
            return
        wanted = f"ARRAY(SELECT name FROM oracle.script_table WHERE id IN ({', '.join(table for table, _ in named)}))"
        found = session.rows(f"SELECT * FROM oracle.possible_keys({wanted})")
        for table_id, name in named:
            table = self.tables.setdefault(table_id, Table(name, statement))
            possible = {row[1]: row[2:] for row in found if row[0] == table_id}
            earlier = {key: Column(kind) for key, (kind, _, _) in possible.items()} if table.columns is None else table.columns
            table.columns = {key: column for key, column in earlier.items() if key in possible and possible[key][0] == column.type}
            for key, column in table.columns.items():
                sample = set(json.loads(possible[key][1] or "[]"))
                column.values |= sample
                column.is_diverse |= len(sample) > 1
                column.linked |= {(other, its_key) for other, its_key in json.loads(possible[key][2] or "[]")}

    def choose_keys(self, session: Session) -> None:
        """Gives each table that gets rows a key: if possible one with several values at a time, then one of a foreign key, then the first."""
        columns = {(table_id, key): column for table_id, table in self.tables.items() for key, column in (table.columns or {}).items()}
        referenced = {other for column in columns.values() for other in column.linked}
        bounds: dict[tuple[str, str], str] = {}
        for table_id, table in self.tables.items():
            filled = [(key, column) for key, column in (table.columns or {}).items() if column.values]
            if not filled:
                continue
            key, column = max(filled, key=lambda each: (bool(each[1].linked & bounds.keys()), each[1].is_diverse, (table_id, each[0]) in referenced))
            inherited = [bounds[other] for other in sorted(column.linked & bounds.keys()) if columns[other].type == column.type]
            bounds[table_id, key] = inherited[0] if inherited else median(session, column)
            table.creator.keys.append(Key(table.name, key, column.type, bounds[table_id, key]))


def median(session: Session, column: Column) -> str:
    """The upper one of two."""
    values = f"unnest(ARRAY[{', '.join(map(literal, column.values))}]) AS value"
    return session.rows(f"SELECT value FROM {values} ORDER BY value::{column.type}, value OFFSET {len(column.values) // 2} LIMIT 1")[0][0]
