"""The result of one observation."""

from dataclasses import dataclass
from typing import Literal

Topic = Literal["options", "output", "settings", "routes", "metrics", "resources", "chart"]
Format = Literal["status", "lines", "text", "usage", "completion", "json", "schema", "openapi", "metrics"]


class CheckError(Exception):
    """The check cannot continue."""


@dataclass(frozen=True)
class Answer:
    """What a command, route or file has given. The topic names the recorded file, and the format says how the text becomes facts.

    The status is an exit code or an HTTP status. The diagnostics are never compared.
    """

    topic: Topic
    subject: str
    format: Format
    text: str
    status: str = ""
    diagnostics: str = ""
