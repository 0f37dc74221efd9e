"""Measurements and their statistics."""

import statistics
from dataclasses import dataclass


class Failure(Exception):
    """A measurement could not be completed."""


@dataclass(frozen=True)
class Sample:
    """What one system has done: the transactions per second of each turn, and the milliseconds of each transaction."""

    rates: list[float]
    millis: list[float]

    def rate(self) -> float:
        """The mean of the turns."""
        return statistics.mean(self.rates)

    def percentile(self, share: float) -> float:
        """The milliseconds that this share of the transactions has stayed below.

        >>> Sample([1], [4, 1, 3, 2]).percentile(0.5)
        3
        """
        return sorted(self.millis)[int(len(self.millis) * share)]

    def relative_to(self, rival: "Sample") -> tuple[float, float | None]:
        """The ratio of the rates, and two standard errors if there are several turns. What slows both in the same turn is no error.

        >>> Sample([10, 30], []).relative_to(Sample([20, 60], []))
        (0.5, 0.0)
        >>> Sample([9, 11], []).relative_to(Sample([10, 10], []))
        (1.0, 0.2)
        """
        ratio = self.rate() / rival.rate()
        residuals = [ours - ratio * theirs for ours, theirs in zip(self.rates, rival.rates, strict=True)]
        return ratio, 2 * statistics.stdev(residuals) / len(residuals) ** 0.5 / rival.rate() if len(residuals) > 1 else None


@dataclass(frozen=True)
class Row:
    """One comparison. The rates and latencies are those of the system and of the rival."""

    work: str
    connections: int
    system: str
    rival: str
    rates: list[float]
    p50_millis: list[float]
    p99_millis: list[float]
    ratio: float
    margin: float | None

    @staticmethod
    def of(work: str, connections: int, system: str, rival: str, samples: dict[str, Sample]) -> Row:
        """Compares two of the samples."""
        both = samples[system], samples[rival]
        p50, p99 = ([each.percentile(share) for each in both] for share in (0.5, 0.99))
        return Row(work, connections, system, rival, [each.rate() for each in both], p50, p99, *both[0].relative_to(both[1]))

    def ratio_text(self) -> str:
        """The ratio with its margin."""
        return f"{self.ratio:.2f}" + ("" if self.margin is None else f" ± {self.margin:.2f}")
