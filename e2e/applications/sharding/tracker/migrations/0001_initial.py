import uuid

from django.db import migrations, models

ID = models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")


class Migration(migrations.Migration):
    dependencies = [("auth", "0012_alter_user_first_name_max_length")]
    operations = [
        migrations.CreateModel(
            "Plan",
            [("id", ID.clone()), ("name", models.CharField(max_length=20, unique=True)), ("price", models.DecimalField(max_digits=6, decimal_places=2))],
        ),
        migrations.CreateModel(
            "Tenant",
            [
                ("id", ID.clone()),
                ("name", models.CharField(max_length=50)),
                ("plan", models.ForeignKey("tracker.plan", models.PROTECT)),
                ("members", models.ManyToManyField("auth.user")),
            ],
        ),
        migrations.CreateModel(
            "Project",
            [
                ("id", models.UUIDField(primary_key=True, default=uuid.uuid4, serialize=False)),
                ("tenant", models.ForeignKey("tracker.tenant", models.CASCADE)),
                ("name", models.CharField(max_length=50)),
            ],
            {"unique_together": {("tenant", "name")}},
        ),
        migrations.CreateModel(
            "Task",
            [
                ("id", ID.clone()),
                ("tenant", models.ForeignKey("tracker.tenant", models.CASCADE)),
                ("project", models.ForeignKey("tracker.project", models.CASCADE)),
                ("assignee", models.ForeignKey("auth.user", models.SET_NULL, null=True)),
                ("title", models.CharField(max_length=50)),
                ("hours", models.PositiveIntegerField(default=1)),
                ("due", models.DateTimeField(null=True)),
                ("details", models.JSONField(default=dict)),
            ],
            {"constraints": [models.UniqueConstraint(fields=["tenant", "title"], name="one_title")]},
        ),
    ]
