"""Reduces an answer to facts: lines that are the same in every run, and that stay true when the product gains something."""

import json
import re
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from .answer import Answer, Format

# Separates a field from its type. A field that was null has no type, and may have any in another run.
TYPE_MARK = " :: "
JSON_TYPES = {dict: "object", list: "array", str: "string", int: "number", float: "number", bool: "boolean"}

# Programs branch on the values of these fields.
CONSTANT_FIELDS = (".error.code", ".error.sqlstate", ".outcome", ".health", ".status", ".state")

# What differs between runs, in the order of replacement.
VARIABLE_TEXT = (
    (r"(?<=//app:)[^@]+", "<password>"),
    (r"\S*[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}[\w-]*", "<uid>"),
    (r"\d{4}-\d\d-\d\dT[\d:.]+Z", "<time>"),
    (r"(?<=node \d)\s+(leader|follower)\b", " <role>"),
    (r"(?<=leader=)null", "<n>"),  # A change of the members ends with an election.
    (r"(?<![\w.])\d+\b(?!\.\d)", "<n>"),
    (r"(?<=\S) +", " "),
)


def facts_of(answer: Answer) -> set[str]:
    """Each fact begins with the subject of the answer."""
    try:
        found = list(READERS[answer.format](answer.text))
    except json.JSONDecodeError:
        found = ["no JSON"]
    return {f"{answer.subject}: {fact}" for fact in (answer.status, *found) if fact}


def _text(text: str) -> Iterator[str]:
    """Lines without their variable parts. Of a table only the headings count, each by itself."""
    for paragraph in text.split("\n\n"):
        for line in paragraph.splitlines():
            if re.fullmatch(r"[A-Z][A-Z ]*  [A-Z ]+", line):
                yield from (f"column {heading}" for heading in re.split(r"  +", line.strip()))
                break
            for pattern, replacement in VARIABLE_TEXT:
                line = re.sub(pattern, replacement, line)
            yield line.rstrip()


def _usage(text: str) -> Iterator[str]:
    """Options of the synopsis and of the list, but not those that a description mentions; and the list of commands."""
    synopsis = re.findall(r"(?im)usage:.*(?:\n .*)*", text)
    listed = re.findall(r"(?m)^ {2,6}((?:-\w, )?--[\w-]+)", text)
    yield from (f"option {option}" for option in re.findall(r"--[a-z][\w-]*", " ".join(synopsis + listed)))
    for section in re.findall(r"(?m)^Commands:?((?:\n .*)+)", text):
        yield from (f"command {command}" for command in re.findall(r"(?m)^  ([a-z][\w-]*)", section))


def _completion(script: str) -> Iterator[str]:
    for name, body in re.findall(r"(?ms)^function _picocli_omnisql(\w*)\(\) \{(.*?)^\}", script):
        for kind, words in re.findall(r'local (commands|flag_opts|arg_opts)="(.*)"', body):
            for word in words.replace("'", "").split():
                yield f"{name.replace('_', ' ')} {word}{' VALUE' if kind == 'arg_opts' else ''}".strip()


def _fields(value: Any, path: str = "") -> Iterator[str]:
    if value is None:
        yield path
    elif isinstance(value, dict):
        for name, field in value.items():
            yield from _fields(field, f"{path}.{name}")
    elif isinstance(value, list):
        for item in value:
            yield from _fields(item, f"{path}[]")
    if path and value is not None:
        yield f"{path}{TYPE_MARK}{JSON_TYPES[type(value)]}"
    if path in CONSTANT_FIELDS:
        yield f"{path} = {value}"


def _schema(schema: Any, document: Any, path: str = "", references: tuple[str, ...] = ()) -> Iterator[str]:
    """Follows references, so that a definition may get another name."""
    if not isinstance(schema, dict) or schema.get("$ref") in references:
        return
    if "$ref" in schema:
        target = document
        for name in schema["$ref"].split("/")[1:]:
            target = target[name]
        yield from _schema(target, document, path, (*references, schema["$ref"]))
        return
    yield from _constraints(schema, path or ".")
    parts = [(f".{name}", field) for name, field in schema.get("properties", {}).items()]
    parts += [("[]", schema.get("items")), (".*", schema.get("additionalProperties"))]
    parts += [("", part) for keyword in ("allOf", "anyOf", "oneOf") for part in schema.get(keyword, [])]
    for suffix, part in parts:
        yield from _schema(part, document, path + suffix, references)


def _constraints(schema: Any, path: str) -> Iterator[str]:
    types = schema.get("type", [])
    yield from [f"{path}{TYPE_MARK}{name}" for name in ([types] if isinstance(types, str) else types)] or [path]
    yield from (f"{path} allows {json.dumps(value)}" for value in schema.get("enum", []))
    if "default" in schema and not isinstance(schema["default"], dict):
        yield f"{path} defaults to {json.dumps(schema['default'])}"
    if "properties" in schema:  # One fact for all of them: a new required field is an addition that breaks users.
        yield f"{path} requires {', '.join(sorted(schema.get('required', []))) or 'nothing'}"
    for validation in schema.get("x-kubernetes-validations", []):
        for keys in re.findall(r"\bk in \[(.*?)\]", validation["rule"]):
            yield from (f"{path} allows the key {key}" for key in re.findall(r"'(.*?)'", keys))


def _openapi(text: str) -> Iterator[str]:
    document = json.loads(text)
    for path, operations in document.get("paths", {}).items():
        for method in operations.keys() & {"get", "post", "put", "patch", "delete"}:
            operation, route = operations[method], f"{method.upper()} {path}"
            yield from (f"{route} {each.get('in')} {each.get('name')}" for each in operation.get("parameters", []))
            yield from (f"{route} status {status}" for status in operation["responses"])
            bodies = [("response" if status.startswith("2") else "error", body) for status, body in operation["responses"].items()]
            for name, body in [("request", operation.get("requestBody", {})), *bodies]:
                yield from _schema(body.get("content", {}).get("application/json", {}).get("schema"), document, f"{route} {name}")


def _metrics(text: str) -> Iterator[str]:
    """Names, types and labels of the product's own metrics. Label values count unless they contain a number, as peers and buckets do."""
    yield from (f"{name}{TYPE_MARK}{kind}" for name, kind in re.findall(r"(?m)^# TYPE (omnisql_\w+) (\w+)", text))
    for name, labels in re.findall(r"(?m)^(omnisql_\w+)(\{.*\})? ", text):
        pairs = re.findall(r'(\w+)="(.*?)"', labels)
        yield from [f"{name}{{{label}={value}}}" if re.fullmatch(r"[a-z_]+", value) else f"{name}{{{label}}}" for label, value in pairs] or [name]


READERS: dict[Format, Callable[[str], Iterable[str]]] = {
    "status": lambda text: (),
    "lines": str.splitlines,
    "text": _text,
    "usage": _usage,
    "completion": _completion,
    "json": lambda text: _fields(json.loads(text)),
    "schema": lambda text: _schema(document := json.loads(text), document),
    "openapi": _openapi,
    "metrics": _metrics,
}
