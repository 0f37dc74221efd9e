"""A client of ../judge.py, which describes its input and output."""

import sys
import time

import psycopg


def insert(db, attempt, part, column):
    return db.execute(f"INSERT INTO entry (attempt, part) VALUES (%s, %s) RETURNING {column}", (attempt, part), prepare=True).fetchone()[0]


db = None
for line in sys.stdin:
    number, connection, column, ending = line.split()
    attempt, failure = int(number), "failed"
    try:
        if db and connection == "new":
            db.close()
        if not db or db.closed:
            db = psycopg.connect()
        # After each rollback psycopg frees its prepared statements.
        with db.transaction(force_rollback=ending == "rollback"):
            insert(db, attempt, "first", column)
            with db.transaction(force_rollback=True):
                insert(db, attempt, "undone", column)
            value = insert(db, attempt, "last", column)
            time.sleep(0.1)
            if ending == "commit":
                failure = "commit-failed"
        print(f"committed {value}" if ending == "commit" else "rolled-back", flush=True)
    except psycopg.Error as error:
        print(attempt, error, file=sys.stderr)
        print(failure, error.sqlstate or "", flush=True)
