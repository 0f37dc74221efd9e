"""The parts of check-sharded-regression.sh, which compares a router with a plain server on PostgreSQL's regression scripts."""
