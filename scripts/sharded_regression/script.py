"""Reads a regression script, and changes it for both servers alike, so that a role without superuser rights tests sharded tables."""

import re
from pathlib import Path

# Comments, strings and quoted names are single tokens.
TOKEN = re.compile(r"""--[^\n]*|/\*.*?\*/|[eE]'(?:[^'\\]|\\.|'')*'|'(?:[^']|'')*'|"[^"]*"|(\$\w*\$).*?\1|\w+|\S""", re.DOTALL)

REPLACEMENTS = [
    # A temporary table cannot be sharded. One with ON COMMIT stays temporary.
    (r"\b(create(?: or replace)?|into)\s+temp(?:orary)?(?=\s+(?:table|view|sequence|recursive)\b)(?![^;]*\bon commit\b)", r"\1"),
    (r"\b(function|select) pg_temp\.", r"\1 public."),
    # These need a superuser.
    (r"\bset session authorization\b", "SET ROLE"),
    (r"\breset session authorization\b", "RESET ROLE"),
    (r"(?<=parallel safe) leakproof\b", ""),
    (r"\\set filename :abs_srcdir '([^']*)'\nCOPY ([^;]*?) FROM :'filename'([^;]*);", r"\\copy \2 FROM 'SOURCES\1'\3"),
    # A router would refuse every later statement across groups.
    (r"^set extra_float_digits (?:=|to) (?:0|-\d);", ""),
    # The commands of psql that describe objects.
    (r"^\\(?:d|sf|sv).*", ""),
]


def words(sql: str) -> list[str]:
    """The tokens without comments, in lower case."""
    return [token[0].lower() for token in TOKEN.finditer(sql) if not token[0].startswith(("--", "/*"))]


def outer_words(sql: str) -> list[str]:
    """The tokens outside of parentheses, without the closing ones and the last semicolon."""
    outer, depth = [], 0
    for word in words(sql.rstrip().removesuffix(";")):
        if depth == 0:
            outer.append(word)
        depth += (word == "(") - (word == ")")
    return outer


def names(sql: str) -> set[str]:
    """Everything that may be the name of a table, also within strings."""
    return {*re.findall(r"\w+", sql.lower()), *re.findall(r'"([^"\n]{1,63})"', sql)}


def adapted(text: str, sources: Path) -> str:
    for pattern, replacement in REPLACEMENTS:
        text = re.sub(pattern, replacement.replace("SOURCES", str(sources)), text, flags=re.IGNORECASE | re.MULTILINE)
    return text


def fixtures(sources: Path, script: str) -> str:
    """The statements that create the common tables and their indexes. Objects that the script does not use are left out, which saves time."""
    setup = re.sub(r"^(--|\\getenv|\\set regresslib).*", "", (sources / "sql/test_setup.sql").read_text(), flags=re.MULTILINE)
    setup += "".join(re.findall(r"^CREATE INDEX \w+ ON (?:onek|tenk)[^;]*;\n", (sources / "sql/create_index.sql").read_text(), re.MULTILINE))
    statements = [each for each in re.split(r"(?<=;\n)\n|(?<=;\n)(?=CREATE|VACUUM)", setup) if not re.search("regresslib|tablespace", each, re.IGNORECASE)]
    created = re.compile(r"create (?:table|type|function|operator class) (\w+)", re.IGNORECASE)
    used, unused = names(script), set()
    for statement in reversed(statements):
        for name in map(str.lower, created.findall(statement)):
            if name in used:
                used |= names(statement)
            else:
                unused.add(name)
    return "".join(each for each in statements if not names(each) & unused)


def read(sources: Path, name: str) -> tuple[str, str]:
    """The input of psql for the fixtures, and for the script itself."""
    script = (sources / "sql" / f"{name}.sql").read_text(errors="surrogateescape")
    return adapted(fixtures(sources, script), sources), adapted(script, sources)
