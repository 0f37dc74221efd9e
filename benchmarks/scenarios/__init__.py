"""All scenarios, in the order in which they run. Those that kill a leader come after those that must keep it."""

from harness.scenario import Scenario

from . import clients, commands, continuity, copies, ddl, failover, gateway_reads, rates, regions, sharding, statements, stress, upgrade

MODULES = rates, statements, commands, failover, clients, stress, gateway_reads, ddl, continuity, upgrade, copies, sharding, regions
SCENARIOS: dict[str, Scenario] = {name: scenario for module in MODULES for name, scenario in module.SCENARIOS.items()}
