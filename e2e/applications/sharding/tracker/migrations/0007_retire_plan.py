# mypy: disable-error-code="import-not-found", allow-subclassing-any
"""Deletes a row of a lookup table, and checks the deferred foreign keys before the commit."""

from django.apps.registry import Apps
from django.db import migrations


def retire(apps: Apps, _editor: object) -> None:
    plans = apps.get_model("tracker.Plan").objects
    apps.get_model("tracker.Tenant").objects.filter(plan__name="legacy").update(plan=plans.get(name="team"))
    plans.filter(name="legacy").delete()


class Migration(migrations.Migration):
    dependencies = [("tracker", "0006_queue_index")]
    operations = [migrations.RunPython(retire, migrations.RunPython.noop), migrations.RunSQL("SET CONSTRAINTS ALL IMMEDIATE", migrations.RunSQL.noop)]
