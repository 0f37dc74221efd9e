"""Observes the custom resources that install.yaml defines, and the values of the chart."""

import json
from collections.abc import Iterator
from typing import Any

import yaml  # type: ignore[import-untyped, unused-ignore]

from .answer import Answer
from .checkout import Checkout


def schemas(checkout: Checkout) -> Iterator[Answer]:
    """The schemas and names by which users write resources and values."""
    for document in yaml.safe_load_all((checkout.root / "manifests/install.yaml").read_text()):
        if document and document["kind"] == "CustomResourceDefinition":
            yield from _versions(document["spec"])
    chart = checkout.root / "manifests/helm/omnisql-operator"
    yield Answer("chart", "values.schema.json", "schema", (chart / "values.schema.json").read_text())
    yield Answer("chart", "values.yaml", "json", json.dumps(yaml.safe_load((chart / "values.yaml").read_text())))


def _versions(definition: Any) -> Iterator[Answer]:
    names = definition["names"]
    for version in (each for each in definition["versions"] if each["served"]):
        subject = f"{names['kind']} {version['name']}"
        lines = [f"group {definition['group']}", f"scope {definition['scope']}"]
        lines += [f"name {name}" for name in (names["plural"], names["singular"], *names.get("shortNames", []))]
        lines += [f"subresource {name}" for name in version.get("subresources", {})]
        lines += [f"column {column['name']}" for column in version.get("additionalPrinterColumns", [])]
        yield Answer("resources", subject, "lines", "\n".join(lines))
        yield Answer("resources", subject, "schema", json.dumps(version["schema"]["openAPIV3Schema"]))
