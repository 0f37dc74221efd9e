# mypy: disable-error-code="import-not-found", allow-subclassing-any
"""A task tracker with tenants. Plans, priorities and users belong to no tenant."""

import uuid

from django.conf import settings
from django.db import models


class Plan(models.Model):
    name = models.CharField(max_length=20, unique=True)
    price = models.DecimalField(max_digits=6, decimal_places=2)


class Priority(models.Model):
    name = models.CharField(max_length=20, unique=True)


class Tenant(models.Model):
    name = models.CharField(max_length=50)
    plan = models.ForeignKey(Plan, models.PROTECT)
    members = models.ManyToManyField(settings.AUTH_USER_MODEL)


class Project(models.Model):
    id = models.UUIDField(primary_key=True, default=uuid.uuid4)
    tenant = models.ForeignKey(Tenant, models.CASCADE)
    name = models.CharField(max_length=50)

    class Meta:
        unique_together = [("tenant", "name")]


class Task(models.Model):
    tenant = models.ForeignKey(Tenant, models.CASCADE)
    project = models.ForeignKey(Project, models.CASCADE)
    assignee = models.ForeignKey(settings.AUTH_USER_MODEL, models.SET_NULL, null=True)
    title = models.CharField(max_length=100)
    hours = models.PositiveIntegerField(default=1)
    due = models.DateTimeField(null=True)
    details = models.JSONField(default=dict)
    state = models.CharField(max_length=10, default="open")
    priority = models.ForeignKey(Priority, models.PROTECT, null=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["tenant", "title"], name="one_title")]
        indexes = [models.Index(fields=["state", "due"], name="task_queue")]
