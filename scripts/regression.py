#!/usr/bin/env python3
"""Runs PostgreSQL's regression scripts with psql, and compares the outputs of several runs. Used by check-regression.sh."""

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
NUMBERS = re.compile(r"(?<=<unnamed portal )\d+|(?<=ConstraintTrigger_[ac]_)\d+|(?<=pg_temp_)\d+")


def schedule(sources):
    names = ["test_setup"]
    for line in (sources / "parallel_schedule").read_text().splitlines():
        if line.startswith("test:"):
            names += [name for name in line[5:].split() if name not in names]
    return [name for name in names if name not in LEFT_OUT]


def await_server(url):
    """A script of a newer minor version may crash the server with the defect that it tests."""
    deadline = time.monotonic() + SECONDS_MAX
    while subprocess.run(["psql", "-X", "-c", "SELECT", url], capture_output=True).returncode != 0:
        if time.monotonic() > deadline:
            sys.exit("regression.py: the server does not answer")
        time.sleep(0.2)


def run(sources, results, url, names):
    results.mkdir(parents=True)
    settings = {
        "PG_ABS_SRCDIR": str(sources),
        "PG_ABS_BUILDDIR": str(results),
        "PG_LIBDIR": str(sources),
        "PG_DLSUFFIX": ".so",
        "PGAPPNAME": "pg_regress",
        "PGTZ": "America/Los_Angeles",
        "PGDATESTYLE": "Postgres, MDY",
        "PGOPTIONS": "-c intervalstyle=postgres_verbose",
    }
    for name in ["test_setup", *names] if names else schedule(sources):
        await_server(url)
        text = (sources / "sql" / f"{name}.sql").read_text(errors="replace")
        text = LOAD.sub(lambda load: f"\\copy {load[2]} FROM '{sources}{load[1]}'{load[3]}", text)
        if name == "test_setup":
            text = text.replace(" leakproof", "")  # It needs a superuser, and many scripts call these functions.
        command = ["psql", "-X", "-a", "-q", "-v", "HIDE_TABLEAM=on", "-v", "HIDE_TOAST_COMPRESSION=on", url]
        with open(results / f"{name}.out", "w") as out:
            try:
                subprocess.run(command, input=text, text=True, stdout=out, stderr=out, cwd=results, env=os.environ | settings, timeout=SECONDS_MAX)
            except subprocess.TimeoutExpired:
                out.write(f"stopped after {SECONDS_MAX} s\n")


def lines(file):
    return NUMBERS.sub("N", file.read_text(errors="replace")).splitlines()


def is_expected(sources, output):
    """Whether PostgreSQL's own test would pass. Many scripts need a superuser for that."""
    expected = sources / "expected"
    return any(lines(file) == lines(output) for file in [expected / output.name, *expected.glob(f"{output.stem}_[0-9].out")])


def compare(sources, results):
    outputs = sorted((results / "plain").glob("*.out"))
    passing = {plain.stem for plain in outputs if is_expected(sources, plain)}
    for where in [name for name in ["leader", "follower"] if (results / name).is_dir()]:
        different = set()
        for plain in outputs:
            difference = list(difflib.unified_diff(lines(plain), lines(results / where / plain.name), "PostgreSQL", where, n=3, lineterm=""))
            if difference:
                different.add(plain.stem)
                (results / where / f"{plain.stem}.diff").write_text("\n".join(difference) + "\n")
        print(f"{where}: {len(passing - different)} of the {len(passing)} scripts pass that pass on PostgreSQL with the same rights")
        print("  failed:", *sorted(passing & different))
        print(f"{where}: {len(outputs) - len(different)} of all {len(outputs)} scripts print the same as on PostgreSQL")
        print("  also different:", *sorted(different - passing))
    print(f"The differences are in {results}/*/*.diff")


if __name__ == "__main__":
    if sys.argv[1] == "run":
        run(pathlib.Path(sys.argv[2]), pathlib.Path(sys.argv[3]), sys.argv[4], sys.argv[5:])
    else:
        compare(pathlib.Path(sys.argv[2]), pathlib.Path(sys.argv[3]))
