"""The start of a node, and the command line."""

import resource
import time
from collections.abc import Iterator

from harness.figures import SECONDS, Row
from harness.node import OwnNode
from harness.processes import has_mapped, peak_mebibytes, processor_seconds
from harness.programs import timed
from harness.scenario import Figures, Scenario, Sides, Trial

WITH_CACHE = "with a cache of classes", "share of the starts"


def start(trial: Trial) -> Iterator[Row]:
    """The node is the only member of its cluster. Its warm-up creates the data, and ends early when it has a cache of classes."""
    nodes = {name: OwnNode(trial.lab.space, trial.lab.checkout(name), number=9) for name in trial.names}

    def job(name: str) -> Figures:
        node = nodes[name]
        figures = {
            ("until it is ready", SECONDS): timed(node.start_alone),
            ("processor time of Java", SECONDS): processor_seconds([node.pid()]),
            ("peak memory", "MiB"): peak_mebibytes(node.pid()),
            WITH_CACHE: has_mapped(node.pid(), "node.jsa", "node.aot"),
        }
        node.stop()
        return figures

    for name in trial.names:
        trial.lab.build("node", name=name)
        # A checkout begins to make its cache at the fourth start, in the background.
        end = time.monotonic() + trial.options.warm_up
        while not job(name)[WITH_CACHE] and time.monotonic() < end:
            pass
    return trial.in_rounds(job)


def status(trial: Trial) -> Iterator[Row]:
    """The first call for each cluster does not count."""

    def job(name: str) -> Figures:
        cluster = trial.lab.cluster(name)
        before = _seconds_of_ended_children()
        seconds = timed(lambda: cluster.omnisql("status"))
        return {("elapsed", SECONDS): seconds, ("processor time", SECONDS): _seconds_of_ended_children() - before}

    for name in trial.names:
        job(name)
    return trial.in_rounds(job)


def _seconds_of_ended_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


SCENARIOS = {
    "status": Scenario("omnisql status", status, Sides.CLUSTERS, defaults={"rounds": 30}),
    "start": Scenario("start of a node", start, Sides.CLUSTERS, ("node",), defaults={"rounds": 10}),
}
