"""Measurements and their statistics."""

import statistics
from collections.abc import Sequence
from dataclasses import dataclass, field

PER_SECOND = "per second"
SECONDS = "s"


@dataclass(frozen=True)
class Sample:
    """What one system has done: a value for each turn, and the milliseconds of each transaction or job."""

    values: list[float]
    millis: list[float] = field(default_factory=list)

    @staticmethod
    def of(values: list[float], unit: str) -> Sample:
        """Values in seconds also have percentiles."""
        return Sample(values, [1000 * value for value in values] if unit == SECONDS else [])

    def mean(self) -> float:
        """The mean of the turns."""
        return statistics.fmean(self.values)

    def percentile(self, share: float) -> float:
        """The milliseconds that this share of the transactions has stayed below."""
        return sorted(self.millis)[int(len(self.millis) * share)]

    def relative_to(self, rival: Sample) -> tuple[float | None, float | None]:
        """The ratio of the means, and two standard errors if there are several turns. What slows both in the same turn is no error."""
        if rival.mean() == 0:
            return None, None
        ratio = self.mean() / rival.mean()
        if len(self.values) < 2:
            return ratio, None
        residuals = [ours - ratio * theirs for ours, theirs in zip(self.values, rival.values, strict=True)]
        return ratio, 2 * statistics.stdev(residuals) / len(residuals) ** 0.5 / rival.mean()


@dataclass(frozen=True)
class Row:
    """One result. Each list has the figure of the system, and that of its rival if it has one."""

    work: str
    case: str
    unit: str
    names: list[str]
    means: list[float]
    p50_millis: list[float]
    p99_millis: list[float]
    ratio: float | None
    margin: float | None

    @staticmethod
    def of(work: str, case: str, unit: str, samples: Sequence[tuple[str, Sample]]) -> Row:
        """Takes the name and the sample of a system, and perhaps those of its rival."""
        sides = [sample for _, sample in samples]
        p50, p99 = ([side.percentile(share) for side in sides if side.millis] for share in (0.5, 0.99))
        ratio, margin = sides[0].relative_to(sides[1]) if len(sides) > 1 else (None, None)
        return Row(work, case, unit, [name for name, _ in samples], [side.mean() for side in sides], p50, p99, ratio, margin)

    def ratio_text(self) -> str:
        """The ratio with its margin, as far as they exist."""
        return " ± ".join(f"{number:.2f}" for number in (self.ratio, self.margin) if number is not None)
