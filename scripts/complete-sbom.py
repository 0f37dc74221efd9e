#!/usr/bin/env python3
"""Prints Maven's CycloneDX bill of materials, with the components that are not Maven dependencies: the console's libraries and the Java runtime."""

import argparse
import json
import re
import sys
from pathlib import Path
from typing import Any
from urllib.parse import quote

CONSOLE_LOCK = Path(__file__).resolve().parent.parent / "console/package-lock.json"
Json = dict[str, Any]


def component(kind: str, ecosystem: str, name: str, version: str) -> Json:
    """Returns a component whose reference is its package URL."""
    url = f"pkg:{ecosystem}/{quote(name)}@{quote(version)}"
    return {"type": kind, "bom-ref": url, "name": name, "version": version, "purl": url}


def console_libraries() -> list[Json]:
    """Returns the libraries in the console's bundle. They have their npm names, under which vulnerabilities are reported."""
    packages = json.loads(CONSOLE_LOCK.read_text(encoding="utf-8"))["packages"]
    libraries = []
    for name in packages[""]["dependencies"]:
        package = packages[f"node_modules/{name}"]
        licenses = {"licenses": [{"expression": package["license"]}]} if "license" in package else {}
        libraries.append(component("library", "npm", name, package["version"]) | licenses)
    return libraries


def java_runtime(jdk: Path) -> Json:
    """Returns the runtime that jlink makes from the JDK."""
    release = dict(re.findall(r'(?m)^(\w+)="(.*)"$', (jdk / "release").read_text(encoding="utf-8")))
    return component("platform", "generic", "openjdk", release["JAVA_VERSION"]) | {"publisher": release["IMPLEMENTOR"]}


def add(bom: Json, module: str, components: list[Json]) -> None:
    """Adds the components as dependencies of a Maven module. Raises ValueError if the module is missing."""
    owner = next((entry for entry in bom["dependencies"] if entry["ref"].startswith(f"pkg:maven/io.omnisql/{module}@")), None)
    if owner is None:
        raise ValueError(f"the module {module} is missing")
    owner.setdefault("dependsOn", []).extend(added["bom-ref"] for added in components)
    bom["components"].extend(components)


def main() -> None:
    """Prints the complete bill of materials, or exits with a message."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bom", type=Path, help="the JSON file of cyclonedx-maven-plugin")
    parser.add_argument("jdk", type=Path, help="the folder of the JDK")
    arguments = parser.parse_args()
    try:
        bom = json.loads(arguments.bom.read_text(encoding="utf-8"))
        add(bom, "omnisql-console", console_libraries())
        add(bom, "omnisql", [java_runtime(arguments.jdk)])
    except (OSError, ValueError, KeyError) as error:
        sys.exit(f"complete-sbom.py: cannot complete {arguments.bom}: {type(error).__name__}: {error}")
    print(json.dumps(bom, indent=2))


if __name__ == "__main__":
    main()
