"""Systems take short turns, because the speed of a shared machine changes within seconds."""

import time
from bisect import bisect
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import NamedTuple

from .failure import check
from .figures import Sample
from .load import Load, Transaction

# The start of a turn does not count, because the servers may still work for the previous load.
RUN_IN_SHARE = 0.2


class Turn(NamedTuple):
    """When a load was resumed, the part that counts, and the seconds by which its transactions are divided."""

    resumed: float
    start: float
    end: float
    spent: float


def in_turns[T](items: Sequence[T], turns: int) -> Iterator[T]:
    """Each item once in each turn. The order alternates, so that a trend of the machine favours none."""
    for turn in range(turns):
        yield from reversed(items) if turn % 2 else items


def take_turn(load: Load, seconds: float, run_in_share: float = RUN_IN_SHARE) -> Turn:
    """Runs the load, and pauses it."""
    resumed = time.time()
    load.run(seconds)
    return Turn(resumed, resumed + run_in_share * seconds, resumed + seconds, (1 - run_in_share) * seconds)


def sample_of(transactions: Sequence[Transaction], turns: Sequence[Turn]) -> Sample:
    """The rates of the transactions that ended in the turns. One that spans a pause has no latency."""
    ends = [each.ended for each in transactions]
    sample = Sample([], [])
    for turn in turns:
        counted = transactions[bisect(ends, turn.start) : bisect(ends, turn.end)]
        check(turn.spent > 0, "a turn was too short to measure its processor time; raise --turn-millis")
        sample.values.append(len(counted) / turn.spent)
        sample.millis.extend(1000 * each.seconds for each in counted if each.ended - each.seconds >= turn.resumed)
    check(sample.millis, "no transaction fitted into a turn; raise --turn-millis")
    return sample


def alternate(starts: Mapping[str, Callable[[], Load]], turns: int, seconds: float, clock: Callable[[str], float] | None = None) -> dict[str, Sample]:
    """Starts, measures and stops the loads. With a clock, a rate is per second of what it shows for that name, and a turn has no run-in."""
    loads = {}
    for name, start in starts.items():
        loads[name] = start()
        loads[name].await_transactions()
        loads[name].pause()
    for load in loads.values():
        load.run(seconds)
    taken: dict[str, list[Turn]] = {name: [] for name in loads}
    for name in in_turns(list(loads), turns):
        if clock:
            before = clock(name)
            turn = take_turn(loads[name], seconds, run_in_share=0)
            taken[name].append(turn._replace(spent=clock(name) - before))
        else:
            taken[name].append(take_turn(loads[name], seconds))
    return {name: sample_of(load.finish(), taken[name]) for name, load in loads.items()}
