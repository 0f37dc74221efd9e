"""Runs the statements of one script through the router and on the plain server, and keeps both in the same state."""

import contextlib
import hashlib
import time
from collections import Counter
from typing import TextIO

from . import script
from .cluster import Cluster
from .recording import SETTINGS, Key, Statement, allows_query, array
from .verdict import UNANSWERED, Verdict, difference
from .wire import Answer, Server, Session, encode, literal

ROWS_SHOWN_MAX = 40
TIMEOUT = {"statement_timeout": "10s"}
# A savepoint around these would change their meaning.
CONTROL = {"begin", "start", "commit", "end", "rollback", "abort", "savepoint", "release", "set", "reset"}
# An error ends their cursor.
OF_CURSORS = {"fetch", "move"}

NAMED_TABLES = "SELECT id, full_name, key IS NOT NULL FROM oracle.script_table LEFT JOIN oracle.sharded USING (id) WHERE {}"
CHECKSUM = 'SELECT count(*), sum(hashtextextended("a row"::text, 0)) FROM {} AS "a row"'
COLOCATED = """
    SELECT full_name FROM oracle.sharded JOIN oracle.script_table USING (id)
    WHERE (type, bound, owner) = ({type}, {bound}, (SELECT owner FROM oracle.script_table WHERE full_name = {table})) ORDER BY id LIMIT 1"""


def fingerprint(sql: str) -> str:
    """Identifies a statement in the list of excused differences."""
    return hashlib.sha256(encode(" ".join(script.words(sql)))).hexdigest()[:8]


def is_unanswered(statement: Statement, routed: Answer) -> bool:
    """PostgreSQL has errors of its own with these states."""
    return routed.state in UNANSWERED and routed.error != statement.error


def described(answer: Answer) -> str:
    lines = [f"{notice.state} {notice.message}" for notice in answer.notices]
    lines += [" | ".join(f"{name}:{kind}" for name, kind in answer.columns)] if answer.columns else []
    lines += [" | ".join(map(str, row)).rstrip() for row in answer.rows[:ROWS_SHOWN_MAX]] + answer.tags
    lines += [f"ERROR {answer.error.state} {answer.error.message} {answer.error.detail}"] if answer.error else []
    return "\n        ".join(lines)


class Comparison:
    """Excused has the fingerprints of statements, each with the part of its answer that may differ, and how often. The log gets every statement."""

    def __init__(self, plain: Server, cluster: Cluster, excused: Counter[tuple[str, str]], log: TextIO) -> None:
        self.servers = plain, cluster.router
        self.excused = excused
        self.log = log
        self.plain, self.router = (Session(server, SETTINGS | TIMEOUT) for server in self.servers)
        self.plain_reader, *self.group_readers = (Session(server, SETTINGS | {"row_security": "off"}) for server in [plain, *cluster.groups])
        self.verdicts: Counter[Verdict] = Counter()
        self.verdicts_of_sharded: Counter[Verdict] = Counter()
        self.sharded_tables = 0
        self.spread_tables: set[str] = set()
        self.different_tables: set[str] = set()
        self.sharded_names: set[str] = set()
        self.unchecked_names: set[str] = set()

    def close(self) -> None:
        for session in (self.plain, self.router, self.plain_reader, *self.group_readers):
            session.close()

    def reconnect(self) -> None:
        self.plain.close()
        self.router.close()
        self.plain, self.router = (Session(server, SETTINGS | TIMEOUT) for server in self.servers)

    def run(self, statement: Statement, is_counted: bool) -> None:
        """Counts the statement's verdict. One that is not to be counted still counts if it differs."""
        words, names = script.words(statement.sql), script.names(statement.sql)
        if statement.is_first_of_session:
            self.reconnect()
        if not words or words[0] == "explain" and "analyze" not in words:  # It runs nothing, and the plans must differ.
            return
        start = time.monotonic()
        is_of_sharded = bool(names & self.sharded_names)
        routed = self.attempt(statement)
        plain = None if is_unanswered(statement, routed) else self.plain.run(statement.sql, statement.inputs)
        if plain and not plain.error:
            self.follow(statement, plain, routed)
        if words[0] != "select" or not plain:
            self.unchecked_names |= names
        part = "tables" if not self.has_same_rows() else difference(statement.sql, plain, routed) if plain else ""
        verdict = self.verdict_of(statement, part, routed)
        if is_counted or verdict is Verdict.DIFFERENT:
            self.verdicts[verdict] += 1
            self.verdicts_of_sharded[verdict] += is_of_sharded
        self.log.write(f"== {verdict.value}: {fingerprint(statement.sql)} {part} ({time.monotonic() - start:.2f} s)\n{statement.sql}\n")
        if plain and part:
            self.log.write(f"plain:  {described(plain)}\n")
        if part or routed.error:
            self.log.write(f"router: {described(routed)}\n")

    def verdict_of(self, statement: Statement, different_part: str, routed: Answer) -> Verdict:
        if different_part:
            excuse = fingerprint(statement.sql), different_part
            self.excused[excuse] -= 1
            return Verdict.EXCUSED if self.excused[excuse] >= 0 else Verdict.DIFFERENT
        if is_unanswered(statement, routed):
            return UNANSWERED[routed.state]
        return Verdict.EQUAL_ERROR if routed.error else Verdict.EQUAL

    def attempt(self, statement: Statement) -> Answer:
        """Sends it to the router. The plain server never gets what that refuses, so in a transaction block a savepoint lets the script go on."""
        words = script.words(statement.sql)
        controls_block = words[0] in CONTROL or words[:2] == ["prepare", "transaction"] or ";" in words[:-1]
        has_savepoint = self.router.status == "T" and not controls_block and words[0] not in OF_CURSORS
        if has_savepoint:
            self.router.rows("SAVEPOINT oracle")
        answer = self.router.run(statement.sql, statement.inputs)
        if has_savepoint and (not answer.error or is_unanswered(statement, answer)):
            self.router.rows("ROLLBACK TO oracle; RELEASE oracle" if answer.error else "RELEASE oracle")
        elif is_unanswered(statement, answer) and answer.status != self.plain.status:
            self.plain.run({"I": "ROLLBACK", "E": "SELECT 1 / 0" if self.plain.status == "T" else "BEGIN; SELECT 1 / 0"}[answer.status])
        return answer

    def follow(self, statement: Statement, plain: Answer, routed: Answer) -> None:
        """Shards the tables that the statement has created, and arranges the rows that it has written."""
        for key in [] if routed.error else statement.keys:
            self.shard(key)
        if allows_query(plain) and not (plain.tags[-1].startswith("SELECT") and plain.columns):
            self.plain.rows(f"SELECT oracle.arrange({array(script.names(statement.sql))}, {plain.status == 'T'})")
        if plain.status == "I" and not plain.columns or plain.tags[-1].startswith(("CREATE TABLE", "DROP")) or statement.keys:
            self.sharded_names = {name for (name,) in self.plain.rows("SELECT name FROM oracle.sharded JOIN oracle.script_table USING (id)")}

    def shard(self, key: Key) -> None:
        table, column, kind, bound = map(literal, (key.table, key.column, key.type, key.bound))
        others = self.plain.rows(COLOCATED.format(table=table, type=kind, bound=bound))
        ranges = f"together_with => {literal(others[0][0])}" if others else f"ARRAY[{bound}]"
        sql = f"CALL omnisql.shard_table({table}, {column}, {ranges})"
        is_in_block = self.router.status == "T"
        answer = self.router.run(f"SAVEPOINT oracle; {sql}; RELEASE oracle" if is_in_block else sql)
        self.log.write(f"-- {sql}: {described(answer) if answer.error else 'done'}\n")
        if answer.error:
            if is_in_block:
                self.router.rows("ROLLBACK TO oracle; RELEASE oracle")
            return
        self.sharded_tables += 1
        quoted = '"' + key.column.replace('"', '""') + '"'
        self.plain.rows(f"""
            ALTER TABLE {key.table} ALTER {quoted} SET NOT NULL;
            INSERT INTO oracle.sharded SELECT attrelid, attnum, {kind}, {bound} FROM pg_attribute WHERE attrelid = {table}::regclass AND attname = {column}""")

    def has_same_rows(self, condition: str = "") -> bool:
        """Compares the tables that statements have named since the last time, as the groups themselves have them. Reports a table only once."""
        if self.plain.status != "I" or self.router.status != "I" or not (self.unchecked_names or condition):
            return True
        tables = self.plain_reader.rows(NAMED_TABLES.format(condition or f"name = ANY ({array(self.unchecked_names)})"))
        self.unchecked_names = set()
        known = len(self.different_tables)
        for table_id, name, is_sharded in tables:
            readers = [self.plain_reader, *(self.group_readers if is_sharded == "t" else self.group_readers[:1])]
            expected, *parts = (reader.run(CHECKSUM.format(name)) for reader in readers)
            if expected.error or table_id in self.different_tables:  # The script has taken the right to read it away.
                continue
            sums = [[int(value or 0) for value in row] for part in parts for row in part.rows]
            if len(sums) == 2 and all(count for count, _ in sums):
                self.spread_tables.add(table_id)
            if [sum(values) for values in zip(*sums)] != [int(value or 0) for value in expected.rows[0]]:
                self.different_tables.add(table_id)
                self.log.write(f"-- The rows of {name} differ: count and checksum are {expected.rows[0]}, and in the groups {sums}\n")
        return len(self.different_tables) == known

    def finish(self) -> None:
        """Compares all tables that the script has left."""
        self.reconnect()
        if not self.has_same_rows("true"):
            self.verdicts[Verdict.DIFFERENT] += 1
            self.log.write(f"== {Verdict.DIFFERENT.value}: the tables at the end\n")


def clean_up(server: Server) -> None:
    """Drops all that a script has left."""
    with contextlib.closing(Session(server, {})) as session:
        roles = ", ".join(role for (role,) in session.rows("SELECT oid::regrole FROM pg_roles WHERE rolname ~ '^regress'"))
        schemas = session.rows("SELECT oid::regnamespace FROM pg_namespace WHERE nspname !~ '^(pg_|omnisql|oracle$|information_schema$)'")
        for (schema,) in schemas:
            session.rows(f"DROP SCHEMA {schema} CASCADE")
        if roles:
            session.rows(f"DROP OWNED BY {roles} CASCADE; DROP ROLE {roles}")
        session.rows("CREATE SCHEMA public AUTHORIZATION pg_database_owner")
