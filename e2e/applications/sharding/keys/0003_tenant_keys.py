"""Adds the tenant to the keys. Project gets a composite key in Django too, whereas Task and the members keep id as their key there."""

import uuid

from django.db import migrations, models

KEYS = """
ALTER TABLE tracker_project DROP CONSTRAINT tracker_project_pkey CASCADE, ADD PRIMARY KEY (id, tenant_id);
ALTER TABLE tracker_task DROP CONSTRAINT tracker_task_pkey, ADD PRIMARY KEY (id, tenant_id),
  ADD FOREIGN KEY (project_id, tenant_id) REFERENCES tracker_project DEFERRABLE INITIALLY DEFERRED;
ALTER TABLE tracker_tenant_members DROP CONSTRAINT tracker_tenant_members_pkey, ADD PRIMARY KEY (id, tenant_id);
"""


class Migration(migrations.Migration):
    dependencies = [("tracker", "0002_rows")]
    run_before = [("tracker", "0004_state")]
    operations = [
        migrations.RunSQL(
            KEYS,
            state_operations=[
                migrations.RemoveField("task", "project"),
                migrations.AddField("project", "pk", models.CompositePrimaryKey("tenant_id", "id", serialize=False)),
                migrations.AlterField("project", "id", models.UUIDField(default=uuid.uuid4)),
                migrations.AddField("task", "project_id", models.UUIDField(db_index=True)),
                migrations.AddField(
                    "task", "project", models.ForeignObject("tracker.project", models.CASCADE, ["tenant", "project_id"], ["tenant", "id"], serialize=False)
                ),
            ],
        )
    ]
