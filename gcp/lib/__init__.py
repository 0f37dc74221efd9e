"""The parts of gcp/up.py and gcp/down.py."""
