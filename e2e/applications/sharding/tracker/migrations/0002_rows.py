# mypy: disable-error-code="import-not-found", allow-subclassing-any
"""The rows that the cluster has before it is sharded."""

from datetime import UTC, datetime, timedelta

from django.apps.registry import Apps
from django.db import migrations


def fill(apps: Apps, _editor: object) -> None:
    plans = [apps.get_model("tracker.Plan").objects.create(name=name, price=price) for name, price in [("free", 0), ("team", "9.50"), ("legacy", 5)]]
    joined = datetime(2020, 1, 1, microsecond=500, tzinfo=UTC)  # A dump loses this fraction.
    users = [apps.get_model("auth.User").objects.create(username=name, date_joined=joined) for name in ["ada", "bob", "eve"]]
    for number in range(1, 7):
        tenant = plans[number % 3].tenant_set.create(name=f"tenant {number}")
        tenant.members.set(users[number % 3 :])
        projects = [tenant.project_set.create(name=name) for name in ["app", "site"]]
        for index in range(number):
            tenant.task_set.create(
                project=projects[index % 2],
                assignee=users[index % 3],
                title=f"task {index} of {number}",
                hours=number + index,
                due=datetime(2020, 1, 1, tzinfo=UTC) + timedelta(days=20 * index + number),
                details={"billable": index % 2 == 0, "tags": ["größe", "it's"][: index % 3]},
            )


class Migration(migrations.Migration):
    dependencies = [("tracker", "0001_initial")]
    operations = [migrations.RunPython(fill)]
