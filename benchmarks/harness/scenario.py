"""What a scenario is, and what it gets when it runs."""

from argparse import Namespace
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto

from .figures import Row, Sample
from .lab import NONE, Lab
from .turns import in_turns

type Pair = tuple[str, str]
type Figures = Mapping[tuple[str, str], float]  # By case and unit.

SHARED = "shared"


class Sides(Enum):
    """Who chooses what a scenario compares."""

    ENDPOINTS = auto()  # --systems and --rivals
    CLUSTERS = auto()  # the cluster, against the second one if there is one
    FIXED = auto()  # the scenario


@dataclass(frozen=True)
class Scenario:
    """Neighbours with the same `lab` share their servers; None gives a scenario its own. `defaults` are those of the options that it reads."""

    title: str
    measure: Callable[[Trial], Iterable[Row]]
    sides: Sides = Sides.FIXED
    systems: tuple[str, ...] = ("cluster",)
    rivals: tuple[str, ...] = (NONE,)
    defaults: Mapping[str, int] = field(default_factory=dict)
    lab: str | None = SHARED
    programs: tuple[str, ...] = ()
    needs_root: bool = False
    needs_own_tables: bool = False
    has_slow_flushes: bool = False


@dataclass(frozen=True)
class Trial:
    """One run of a scenario. Each pair is a system and its rival."""

    title: str
    lab: Lab
    options: Namespace
    pairs: Sequence[Pair]

    @property
    def names(self) -> list[str]:
        """The systems and then the rivals, each once."""
        return names_in(self.pairs)

    def rows(self, case: str, unit: str, samples: Mapping[str, Sample]) -> Iterator[Row]:
        """A row for each pair whose system has a sample."""
        compared = (tuple(name for name in pair if name in samples) for pair in self.pairs if pair[0] in samples)
        for names in dict.fromkeys(compared):
            yield Row.of(self.title, case, unit, [(name, samples[name]) for name in names])

    def row(self, case: str, unit: str, *values: float) -> Row:
        """A result of the first system, without a rival."""
        return Row.of(self.title, case, unit, [(self.names[0], Sample.of(list(values), unit))])

    def in_rounds(self, job: Callable[[str], Figures], rounds: int | None = None) -> Iterator[Row]:
        """Runs the job for each name in turns, by default --rounds times, and compares what it returns."""
        values: dict[tuple[str, str], dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
        for name in in_turns(self.names, rounds or self.options.rounds):
            for key, value in job(name).items():
                values[key][name].append(value)
        for (case, unit), by_name in values.items():
            yield from self.rows(case, unit, {name: Sample.of(each, unit) for name, each in by_name.items()})


def names_in(pairs: Sequence[Pair]) -> list[str]:
    """The systems and then the rivals, each once."""
    return list(dict.fromkeys(name for side in zip(*pairs, strict=True) for name in side if name != NONE))
