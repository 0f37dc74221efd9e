# mypy: disable-error-code="import-not-found", allow-subclassing-any
"""Adds a column, fills a part of it, and makes it NOT NULL with a default, in one transaction."""

from django.apps.registry import Apps
from django.db import migrations, models


def close_short_tasks(apps: Apps, _editor: object) -> None:
    apps.get_model("tracker.Task").objects.filter(hours__lt=4).update(state="done")


class Migration(migrations.Migration):
    dependencies = [("tracker", "0002_rows")]
    operations = [
        migrations.AddField("task", "state", models.CharField(max_length=10, null=True)),
        migrations.RunPython(close_short_tasks, migrations.RunPython.noop),
        migrations.AlterField("task", "state", models.CharField(max_length=10, default="open")),
        migrations.AlterField("task", "title", models.CharField(max_length=100)),
    ]
