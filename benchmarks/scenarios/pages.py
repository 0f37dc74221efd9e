"""A large table that needs little WAL, because each row takes a page. Neither a snapshot nor a base backup compresses pages."""

import shutil

from harness.endpoint import PATIENCE, Endpoint
from harness.failure import check
from harness.scenario import Trial

PAGE_BYTES = 8192
SPARE_MEGABYTES = 3000


def check_disk(trial: Trial, copies: int) -> None:
    """Raises Failure unless this many copies of --megabytes fit."""
    needed, folder = copies * trial.options.megabytes + SPARE_MEGABYTES, trial.lab.space.folder
    check(shutil.disk_usage(folder).free >= needed * 10**6, f"{folder.parent} needs {needed:,} MB of free disk")


class Pages:
    """Creates the table."""

    def __init__(self, endpoint: Endpoint, megabytes: int) -> None:
        self._rows = megabytes * 10**6 // PAGE_BYTES
        self._last_place = endpoint.sql(
            PATIENCE,
            "CREATE TABLE page (id int, v char(400) DEFAULT '') WITH (fillfactor = 10, autovacuum_enabled = off)",
            f"INSERT INTO page SELECT generate_series(1, {self._rows - 1})",
            f"INSERT INTO page VALUES ({self._rows}) RETURNING ctid",
        )

    def are_at(self, endpoint: Endpoint) -> bool:
        """Whether the server has the last row."""
        return endpoint.try_sql(f"SELECT id FROM page WHERE ctid = '{self._last_place}'") == str(self._rows)
