"""Shows results as a Markdown table and as a chart, and stores them as JSON."""

import json
import math
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from pathlib import Path
from xml.sax.saxutils import escape

from .failure import Failure, check
from .figures import PER_SECOND, Row

HEADER = "| Work | Case | System / rival | Mean | Unit | Ratio | p50, ms | p99, ms |\n|---|---|---|--:|---|--:|--:|--:|"

# The chart, in pixels.
WIDTH, LINE, BARS_LEFT, BARS_WIDTH, BARS_TOP = 820, 20, 290, 420, 50
FASTER, SLOWER = "#4477aa", "#ee9944"


def table_line(row: Row) -> str:
    """A line below HEADER."""
    cells = row.work, row.case, " / ".join(row.names), _numbers(row.means), row.unit, row.ratio_text(), _numbers(row.p50_millis), _numbers(row.p99_millis)
    return f"| {' | '.join(cells)} |"


def _numbers(values: Sequence[float]) -> str:
    return " / ".join(f"{value:,.0f}" if value >= 100 else f"{value:.3g}" for value in values)


def chart(machine: str, rows: Sequence[Row]) -> str:
    """An SVG with one bar for each ratio of rates, grouped by work."""
    bars = [(row, row.ratio) for row in rows if row.unit == PER_SECOND and row.ratio is not None]
    highest = max((ratio + (row.margin or 0) for row, ratio in bars), default=1)
    scale = BARS_WIDTH / max(1, math.ceil(2 * highest) / 2)
    shapes, y = [], BARS_TOP
    for work in dict.fromkeys(row.work for row, _ in bars):
        y += LINE + 6
        shapes.append(f'<text x="10" y="{y}" font-weight="bold">{escape(work)}</text>')
        for row, ratio in bars:
            if row.work == work:
                y += LINE
                shapes.extend(_bar(row, ratio, y, scale))
    equal, height = BARS_LEFT + scale, y + 2 * LINE
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" viewBox="0 0 {WIDTH} {height}" font-family="sans-serif" font-size="12">',
        '<rect width="100%" height="100%" fill="white"/>',
        '<text x="10" y="24" font-size="15">Rate relative to the rival, ± two standard errors. Longer is faster.</text>',
        *shapes,
        f'<path d="M{equal:.1f} {BARS_TOP + 6}V{y + 8}" stroke="#555" stroke-dasharray="3"/>',
        f'<text x="{equal:.1f}" y="{BARS_TOP}" text-anchor="middle">equally fast</text>',
        f'<text x="10" y="{height - 10}" fill="#555">{escape(machine)}</text>',
        "</svg>\n",
    ])


def _bar(row: Row, ratio: float, y: int, scale: float) -> Iterator[str]:
    label = f"{' / '.join(row.names)}, {row.case}"
    yield f'<text x="{BARS_LEFT - 8}" y="{y}" text-anchor="end">{escape(label)}</text>'
    yield f'<rect x="{BARS_LEFT}" y="{y - 11}" width="{ratio * scale:.1f}" height="14" fill="{FASTER if ratio >= 1 else SLOWER}"/>'
    if row.margin is not None:
        low, high = (BARS_LEFT + max(0, end) * scale for end in (ratio - row.margin, ratio + row.margin))
        yield f'<path d="M{low:.1f} {y - 4}H{high:.1f}" stroke="black"/>'
    yield f'<text x="{BARS_LEFT + BARS_WIDTH + 12}" y="{y}">{row.ratio_text()}</text>'


def save(folder: Path, machine: str, rows: Sequence[Row]) -> None:
    """Writes results.json, table.md and chart.svg."""
    (folder / "results.json").write_text(json.dumps({"machine": machine, "rows": [asdict(row) for row in rows]}, indent=1) + "\n", encoding="utf-8")
    (folder / "table.md").write_text("\n".join([HEADER, *map(table_line, rows), "", machine, ""]), encoding="utf-8")
    (folder / "chart.svg").write_text(chart(machine, rows), encoding="utf-8")


def load(files: Sequence[Path]) -> tuple[str, list[Row]]:
    """The machine and the rows of earlier runs."""
    machines: set[str] = set()
    rows: list[Row] = []
    for file in files:
        try:
            run = json.loads(file.read_text(encoding="utf-8"))
            machines.add(run["machine"])
            rows.extend(Row(**row) for row in run["rows"])
        except (ValueError, KeyError, TypeError) as cause:
            raise Failure(f"{file} is no results.json of this program: {cause!r}") from cause
    check(len(machines) == 1, "the files are from different machines")
    return machines.pop(), rows
