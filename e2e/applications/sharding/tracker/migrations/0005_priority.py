# mypy: disable-error-code="import-not-found", allow-subclassing-any
"""Adds a lookup table with a foreign key to it, and fills the new column row by row."""

from django.apps.registry import Apps
from django.db import migrations, models


def prioritize(apps: Apps, _editor: object) -> None:
    low, high = (apps.get_model("tracker.Priority").objects.create(name=name) for name in ["low", "high"])
    for task in apps.get_model("tracker.Task").objects.filter(details__billable=True).iterator(chunk_size=2):
        task.priority = high if task.hours > 5 else low
        task.save()


class Migration(migrations.Migration):
    dependencies = [("tracker", "0004_state")]
    operations = [
        migrations.CreateModel(
            "Priority",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("name", models.CharField(max_length=20, unique=True)),
            ],
        ),
        migrations.AddField("task", "priority", models.ForeignKey("tracker.priority", models.PROTECT, null=True)),
        migrations.RunPython(prioritize, migrations.RunPython.noop),
    ]
