#!/usr/bin/env python3
"""Runs PostgreSQL's regression scripts and isolation tests, and compares the outputs of several runs. Used by check-regression.sh."""

import difflib
import os
import pathlib
import re
import subprocess
import sys
import time

SECONDS_MAX = 120
# They concern the server's files, need a superuser throughout, or print statistics.
LEFT_OUT = {"tablespace", "event_trigger", "publication", "subscription", "misc", "copy", "sysviews", "stats", "conversion"}
# \copy does not replace variables, and COPY FROM a file of the server needs a superuser.
LOAD = re.compile(r"\\set filename :abs_srcdir '([^']*)'\nCOPY ([^;]*?) FROM :'filename'([^;]*);", re.IGNORECASE)
# Numbers that differ from run to run.
NUMBERS = re.compile(r"(?<=<unnamed portal )\d+|(?<=ConstraintTrigger_[ac]_)\d+|(?<=pg_temp_)\d+|(?<=pg_toast_)\d+")
SETTINGS = {"PGTZ": "America/Los_Angeles", "PGDATESTYLE": "Postgres, MDY", "PGOPTIONS": "-c intervalstyle=postgres_verbose"}
# The tester cancels a step after twice this time.
ISOLATION_SETTINGS = {"PG_TEST_TIMEOUT_DEFAULT": "3"}
# An isolation test that was stopped leaves its objects.
CLEAN_UP = """
SET client_min_messages = warning;
SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts \\gexec
SELECT format('DROP SCHEMA %I CASCADE', nspname) FROM pg_namespace WHERE nspowner = current_user::regrole \\gexec
SELECT format('DROP ROLE %I', rolname) FROM pg_roles WHERE rolname LIKE 'regress%' \\gexec
DROP SCHEMA IF EXISTS public CASCADE;
CREATE SCHEMA public AUTHORIZATION pg_database_owner;
GRANT USAGE ON SCHEMA public TO PUBLIC;
"""


def schedule(file):
    return [name for line in file.read_text().splitlines() if line.startswith("test:") for name in line[5:].split() if name not in LEFT_OUT]


def await_server(url):
    """A script of a newer minor version may crash the server with the defect that it tests."""
    deadline = time.monotonic() + SECONDS_MAX
    while subprocess.run(["psql", "-X", "-c", "SELECT", url], capture_output=True).returncode != 0:
        if time.monotonic() > deadline:
            sys.exit("regression.py: the server does not answer")
        time.sleep(0.2)


def execute(command, text, output, settings):
    """Returns whether the command succeeded."""
    with open(output, "w") as out:
        try:
            environment = os.environ | SETTINGS | settings
            return subprocess.run(command, input=text, text=True, stdout=out, stderr=out, cwd=output.parent, env=environment, timeout=SECONDS_MAX).returncode == 0
        except subprocess.TimeoutExpired:
            out.write(f"stopped after {SECONDS_MAX} s\n")
            return False


def with_client_loads(text, sources):
    return LOAD.sub(lambda load: f"\\copy {load[2]} FROM '{sources}{load[1]}'{load[3]}", text)


def run_scripts(sources, results, url, names):
    settings = {"PG_ABS_SRCDIR": str(sources), "PG_ABS_BUILDDIR": str(results), "PG_LIBDIR": str(sources), "PG_DLSUFFIX": ".so", "PGAPPNAME": "pg_regress"}
    for name in schedule(sources / "parallel_schedule"):
        if names and name not in ["test_setup", *names]:
            continue
        await_server(url)
        text = with_client_loads((sources / "sql" / f"{name}.sql").read_text(errors="replace"), sources)
        if name == "test_setup":
            text = text.replace(" leakproof", "")  # It needs a superuser, and many scripts call these functions.
        command = ["psql", "-X", "-a", "-q", "-v", "HIDE_TABLEAM=on", "-v", "HIDE_TOAST_COMPRESSION=on", url]
        execute(command, text, results / f"{name}.out", settings)


def run_isolation(sources, results, url, names):
    """ISOLATION_TESTER is PostgreSQL's program."""
    for name in schedule(sources / "isolation_schedule"):
        if names and name not in names:
            continue
        await_server(url)
        settings = ISOLATION_SETTINGS | {"PGAPPNAME": f"isolation/{name}"}
        text = (sources / "specs" / f"{name}.spec").read_text()
        if not execute([os.environ["ISOLATION_TESTER"], url], text, results / f"{name}.out", settings):
            await_server(url)
            subprocess.run(["psql", "-X", "-q", url], input=CLEAN_UP, text=True, timeout=SECONDS_MAX, check=True)


def lines(file, sources):
    """The expected outputs echo the original COPY statements, so they need the same replacement as the scripts."""
    text = file.read_text(errors="replace").replace(str(file.parent), "RESULTS")
    return NUMBERS.sub("N", with_client_loads(text, sources)).splitlines()


def is_expected(sources, output):
    """Whether PostgreSQL's own test would pass. Many scripts need a superuser for that."""
    expected = sources / "expected"
    return any(lines(file, sources) == lines(output, sources) for file in [expected / output.name, *expected.glob(f"{output.stem}_[0-9].out")])


def compare(sources, results):
    """Prints the comparison. Returns whether all scripts that pass on PostgreSQL also pass at each node."""
    failed = set()
    outputs = sorted((results / "plain").glob("*.out"))
    passing = {plain.stem for plain in outputs if is_expected(sources, plain)}
    for where in [name for name in ["leader", "follower"] if (results / name).is_dir()]:
        different = set()
        for plain in outputs:
            both = lines(plain, sources), lines(results / where / plain.name, sources)
            difference = list(difflib.unified_diff(*both, "PostgreSQL", where, n=3, lineterm=""))
            if difference:
                different.add(plain.stem)
                (results / where / f"{plain.stem}.diff").write_text("\n".join(difference) + "\n")
        failed |= passing & different
        print(f"{where}: {len(passing - different)} of the {len(passing)} scripts pass that pass on PostgreSQL with the same rights")
        print("  failed:", *sorted(passing & different))
        print(f"{where}: {len(outputs) - len(different)} of all {len(outputs)} scripts print the same as on PostgreSQL")
        print("  also different:", *sorted(different - passing))
    print(f"The differences are in {results}/*/*.diff")
    return not failed


if __name__ == "__main__":
    suite, folder = pathlib.Path(sys.argv[2]), pathlib.Path(sys.argv[3])
    if sys.argv[1] == "run":
        folder.mkdir(parents=True)
        (run_isolation if suite.name == "isolation" else run_scripts)(suite, folder, sys.argv[4], sys.argv[5:])
    elif not compare(suite, folder):
        sys.exit(1)
