"""Reads the metrics from the calls that register them. Each call must have the whole name as its first argument."""

import re
from pathlib import Path

from .page import Mismatch, Source

TEXT = r'"((?:[^"\\]|\\.)*)"'
# The rest of the statement is not consumed, because it can have further calls.
CALL = re.compile(rf'(\w+(?:\.builder)?)\(\s*"omnisql\.([\w.]+)"(?=((?:{TEXT}|[^";])*))')
SUFFIXES = {"gauge": "", "counter": "_total", "histogram": "_seconds", "summary": ""}
TYPES = {
    **dict.fromkeys(["Gauge.builder", "MultiGauge.builder", "gauge", "flag", "status", "time", "listed"], "gauge"),
    **dict.fromkeys(["Counter.builder", "FunctionCounter.builder", "counter"], "counter"),
    **dict.fromkeys(["Timer.builder", "histogram"], "histogram"),
    "DistributionSummary.builder": "summary",
}
# These calls name metrics or settings that exist elsewhere.
USES = {"find", "startsWith", "getOptionalValue"}


def of_program(root: Path, module: str) -> Source:
    """Returns each name as Prometheus has it, without `omnisql_`, with its type and any description."""
    metrics: Source = {}
    for file in sorted((root / module / "src/main/java").rglob("*.java")):
        text = file.read_text(encoding="utf-8")
        if "import io.micrometer" not in text or file.name == "LoadHistory.java":  # That class only reads metrics.
            continue
        for call, name, rest, _ in CALL.findall(text):
            if call in USES:
                continue
            if call not in TYPES or name.endswith("."):
                raise Mismatch(f'{file.name}: {call}("omnisql.{name}" is no registration that scripts/reference/metrics.py knows')
            unit = re.search(rf"\.baseUnit\({TEXT}", rest)
            full = name.replace(".", "_") + (f"_{unit[1]}" if unit else "") + SUFFIXES[TYPES[call]]
            description = re.search(rf"\.description\(\s*{TEXT}", rest) or re.match(r',\s*"([^"]* [^"]*)"', rest)  # A label has no space.
            metrics[full] = {"Type": TYPES[call]} | ({"Meaning": description[1]} if description else {})
    return metrics
