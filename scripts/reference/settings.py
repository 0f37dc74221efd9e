"""Reads the settings of a node from its configuration interfaces, and those of a router from the calls that get their values."""

import re
from collections.abc import Iterator
from pathlib import Path

from .page import Cells, Mismatch, Source

INTERFACE = re.compile(r"\binterface (\w+)(?: extends (\w+))? \{")
METHOD = re.compile(r"(?s)/\*\*((?:(?!\*/).)*)\*/\s*((?:@\w+\([^\n]*\)\s*)*)(\w[\w<>, ]*) (\w+)\(\);")
ROUTER_VALUE = re.compile(r'values\s*\.(\w+)\(\s*"([\w.-]+)"(?:,\s*([^,)]+))?')

Interfaces = dict[str, tuple[str, str]]


def of_node(root: Path) -> Source:
    """Returns each key with its default and its comment."""
    interfaces: Interfaces = {}
    for file in (root / "node/src/main/java").rglob("*Config.java"):
        parts = INTERFACE.split(file.read_text(encoding="utf-8"))
        interfaces |= {name: (parent, body) for name, parent, body in zip(parts[1::3], parts[2::3], parts[3::3])}
    return dict(_keys("omnisql", "NodeConfig", interfaces))


def _keys(prefix: str, interface: str, interfaces: Interfaces) -> Iterator[tuple[str, Cells]]:
    parent, body = interfaces[interface]
    if parent:
        yield from _keys(prefix, parent, interfaces)
    methods = METHOD.findall(body)
    if len(methods) != body.count("();") or "@WithName" in body or "@WithParentName" in body:
        raise Mismatch(f"each method of {interface} needs a comment, and the name of its key")
    for comment, annotations, result, name in methods:
        key = prefix + "." + re.sub("[A-Z]", lambda capital: "-" + capital[0].lower(), name)
        if result in interfaces:
            yield from _keys(key, result, interfaces)
            continue
        default = re.search(r'@WithDefault\("(.*)"\)', annotations)
        otherwise = "" if result.startswith(("Optional", "Map")) else "required"
        yield key + (".*" if result.startswith("Map") else ""), {"Default": f"`{default[1]}`" if default else otherwise, "Meaning": _markdown(comment)}


def _markdown(comment: str) -> str:
    text = " ".join(re.sub(r"(?m)^\s*\*", "", comment).split())
    return re.sub(r"\{@(?:code |link #?)([^}]*)}", r"`\1`", text)


def of_router(root: Path) -> Source:
    """Returns each key, without `omnisql.router.`, with its default."""
    text = (root / "router/src/main/java/io/omnisql/router/RouterSettings.java").read_text(encoding="utf-8")
    return {key: {"Default": _router_default(method, default)} for method, key, default in ROUTER_VALUE.findall(text)}


def _router_default(method: str, expression: str) -> str:
    if shift := re.fullmatch(r"(\d+)L << (\d+)", expression):
        return f"`{int(shift[1]) << int(shift[2])}`"
    if expression:
        return "`" + expression.strip('"') + "`"
    return "required" if method.startswith(("required", "port")) else ""
