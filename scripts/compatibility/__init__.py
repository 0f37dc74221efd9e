"""The parts of check-compatibility.py. They use a checkout as its users do, and know no class or module of it."""
