"""Reads the fields of a spec from a custom resource definition, which the operator's build generates from its classes."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped, unused-ignore]

from .page import Source

Schema = dict[str, Any]

# The manual describes what is inside these: Kubernetes' own types, and a cluster's spec.
UNEXPANDED = {"nodeAffinity", "tolerations", "template"}


def of_kind(root: Path, plural: str) -> Source:
    """Returns each field that has a description. That also names the fields within it that have none."""
    definition = yaml.safe_load((root / f"crds/{plural}.omnisql.io.yaml").read_text(encoding="utf-8"))
    fields: Source = {}
    _add(definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"], "", fields, {})
    return fields


def _add(parent: Schema, prefix: str, fields: Source, seen: dict[str, str]) -> None:
    """`seen` has the first path of each structure, so that it is listed once."""
    for name, schema in parent.get("properties", {}).items():
        inner = {} if name in UNEXPANDED else schema.get("items", schema)
        path = prefix + name
        has_rows = any("description" in child for child in inner.get("properties", {}).values())
        first = seen.setdefault(json.dumps(inner["properties"], sort_keys=True), path) if has_rows else path
        if "description" in schema or not prefix:
            others = ", ".join(_undescribed(inner, ""))
            more = f" Fields: as in `{first}`." if first != path else f" {'Also' if has_rows else 'Fields'}: {others}." if others else ""
            meaning = schema.get("description", "").replace("*", r"\*")
            fields[path] = {"Default": _default(schema) or ("required" if name in parent.get("required", []) else ""), "Meaning": meaning and meaning + more}
        if first == path:
            _add(inner, path + ("[]." if "items" in schema else "."), fields, seen)


def _undescribed(parent: Schema, prefix: str) -> Iterator[str]:
    for name, schema in parent.get("properties", {}).items():
        if "description" in schema:
            continue
        if "properties" in schema:
            yield from _undescribed(schema, f"{prefix}{name}.")
        else:
            yield f"`{prefix}{name}`" + (f" ({_default(schema)})" if _default(schema) else "")


def _default(schema: Schema) -> str:
    value = schema.get("default")
    if value is None or value in ({}, []):
        return ""
    return f"`{value if isinstance(value, str) else json.dumps(value)}`"
