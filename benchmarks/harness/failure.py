"""The error that the command shows without a traceback."""


class Failure(Exception):
    """A measurement could not be completed, or its result does not count."""


def check(condition: object, failure: str) -> None:
    """Raises Failure unless the condition holds."""
    if not condition:
        raise Failure(failure)
