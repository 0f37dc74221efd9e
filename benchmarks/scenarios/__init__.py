"""All scenarios, in the order in which they run. Those that kill a leader come after those that must keep it."""

from harness.scenario import Scenario

from . import clients, commands, copies, failover, rates, sharding, statements

MODULES = rates, statements, commands, failover, clients, copies, sharding
SCENARIOS: dict[str, Scenario] = {name: scenario for module in MODULES for name, scenario in module.SCENARIOS.items()}
