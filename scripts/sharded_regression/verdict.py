"""Decides whether the router's answer is that of the plain server."""

import enum
import itertools
from collections import Counter

from . import script
from .wire import Answer, Row


class Verdict(enum.Enum):
    EQUAL = "equal"
    EQUAL_ERROR = "same error"
    REFUSED = "refused"
    TOO_SLOW = "too slow"
    EXCUSED = "excused"
    DIFFERENT = "different"


# By SQLSTATE, the answers of the router after which the plain server does not get the statement.
UNANSWERED = {"0A000": Verdict.REFUSED, "57014": Verdict.TOO_SLOW}


def sort_keys(sql: str) -> list[list[str]]:
    """The items of the outermost ORDER BY, without their directions."""
    words = script.outer_words(sql)
    if words[:2] == ["copy", "("] or words[:1] == ["("] and "order" not in words and not {"union", "intersect", "except"} & set(words):
        inner = script.words(sql)
        return sort_keys(" ".join(inner[inner.index("(") + 1 :]).rpartition(")")[0])
    if "order" not in words:
        return []
    clause = itertools.takewhile(lambda word: word not in ("limit", "offset", "fetch", "for"), words[words.index("order") + 2 :])
    return [[word for word in item.split() if word not in ("asc", "desc", "nulls", "first", "last")] for item in " ".join(clause).split(",")]


def sorted_values(sql: str, answer: Answer) -> list[Row]:
    """What the statement fixes of the order of rows: nothing without ORDER BY, and its columns if they are all in the result. Otherwise all."""
    names = [name for name, _ in answer.columns]
    positions = []
    for key in sort_keys(sql):
        if len(key) == 1 and key[0].isdigit():
            positions.append(int(key[0]) - 1)
        elif len(key) == 1 and names.count(key[0]) == 1:
            positions.append(names.index(key[0]))
        else:
            return answer.rows
    return [tuple(row[position] for position in positions) for row in answer.rows]


def difference(sql: str, plain: Answer, routed: Answer) -> str:
    """The first part of the answers that differs; empty if there is none. Rows before an error do not count, because clients discard them."""
    parts = {"SQLSTATE": plain.state == routed.state, "status": plain.status == routed.status}
    if not plain.error and not routed.error:
        parts |= {"tag": plain.tags == routed.tags, "columns": plain.columns == routed.columns}
        if script.words(sql)[:1] != ["explain"]:
            parts["rows"] = Counter(plain.rows) == Counter(routed.rows)
            parts["order"] = not all(parts.values()) or sorted_values(sql, plain) == sorted_values(sql, routed)
    parts |= {"message": plain.error == routed.error, "notices": Counter(plain.notices) == Counter(routed.notices)}
    parts["order-of-notices"] = plain.notices == routed.notices
    return next((part for part, is_equal in parts.items() if not is_equal), "")
