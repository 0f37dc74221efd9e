"""Stands in for a program such as gcloud: logs the call and prints the answer that the test has prepared. Usage: fake_program.py FOLDER NAME ARGUMENT..."""

import json
import re
import sys
from pathlib import Path

folder, command = Path(sys.argv[1]), sys.argv[2:]
line = " ".join(command)
earlier = (folder / "calls").read_text().splitlines()
with (folder / "calls").open("a") as calls:
    print(line, file=calls)
if "-" in command or "@-" in command:
    with (folder / "input").open("a") as received:
        received.write(sys.stdin.read())

for pattern, answers in reversed(json.loads((folder / "answers").read_text())):
    if re.match(pattern, line):
        answer = answers[min(sum(bool(re.match(pattern, call)) for call in earlier), len(answers) - 1)]
        if "file" in answer:  # As curl with -o.
            Path(command[command.index("-o") + 1]).write_bytes(answer["file"].encode("latin-1"))
        print(answer.get("output", ""), end="")
        sys.exit(answer.get("error"))
with (folder / "unexpected").open("a") as unexpected:
    print(line, file=unexpected)
sys.exit(f"unexpected call: {line}")
