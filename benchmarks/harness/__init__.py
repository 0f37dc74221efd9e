"""What all scenarios share: servers, loads, turns and the report."""
