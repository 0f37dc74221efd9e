from django.contrib.postgres.operations import AddIndexConcurrently
from django.db import migrations, models


class Migration(migrations.Migration):
    atomic = False
    dependencies = [("tracker", "0005_priority")]
    operations = [AddIndexConcurrently("task", models.Index(fields=["state", "due"], name="task_queue"))]
