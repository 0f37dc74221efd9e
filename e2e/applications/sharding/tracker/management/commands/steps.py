# mypy: disable-error-code="import-not-found", allow-subclassing-any
"""The work of the application. The output has no generated ids, because each group has its own interval of those."""

import json
import traceback
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from difflib import unified_diff
from pathlib import Path
from tempfile import TemporaryDirectory

from django.contrib.auth.models import Permission, User
from django.contrib.postgres.aggregates import ArrayAgg
from django.core.management import BaseCommand, CommandError, call_command
from django.core.paginator import Paginator
from django.db import IntegrityError, connection, transaction
from django.db.models import Avg, Count, Exists, F, Max, OuterRef, Q, Subquery, Sum, Window
from django.db.models.functions import Now, Rank, TruncMonth

from tracker.models import Plan, Project, Task, Tenant

Results = Iterator[object]
STEPS: list[Callable[[], Results]] = []


def step(function: Callable[[], Results]) -> Callable[[], Results]:
    STEPS.append(function)
    return function


def all_tasks() -> Results:
    yield from Task.objects.order_by("tenant__name", "title").values_list(
        "tenant__name", "tenant__plan__name", "project__name", "assignee__username", "priority__name", "title", "hours", "due", "details", "state"
    )


def task_schema() -> Results:
    with connection.cursor() as cursor:
        yield [(column.name, column.null_ok, column.display_size) for column in connection.introspection.get_table_description(cursor, "tracker_task")]
        yield connection.introspection.get_constraints(cursor, "tracker_task").get("task_queue")


def violation(write: Callable[[], object]) -> str:
    try:
        with transaction.atomic():
            write()
    except IntegrityError as error:
        return str(error).splitlines()[0]
    raise AssertionError("the write has violated no constraint")


@step
def migrate() -> Results:
    call_command("migrate", verbosity=0)
    call_command("makemigrations", check=True, verbosity=0)
    yield from task_schema()
    yield from all_tasks()


@step
def annotate() -> Results:
    tenants = Tenant.objects.order_by("name")
    totals = tenants.select_related("plan").annotate(open=Count("task", filter=Q(task__state="open")), mean=Avg("task__hours"))
    yield [(tenant.name, tenant.plan.price, tenant.open, tenant.mean) for tenant in totals]
    projects = Project.objects.annotate(hours=Sum("task__hours")).filter(hours__gt=5).order_by("-hours", "name")
    yield [(project.name, project.hours) for project in projects[:5]]
    yield [(plan.name, plan.users) for plan in Plan.objects.annotate(users=Count("tenant__members", distinct=True)).order_by("name")]
    yield [(user.username, user.titles) for user in User.objects.annotate(titles=ArrayAgg("task__title", order_by="task__title")).order_by("username")]
    yield list(Task.objects.filter(due__lt=Now()).values(month=TruncMonth("due")).annotate(Count("id"), Max("hours")).order_by("month"))
    own = Task.objects.filter(tenant=OuterRef("pk"))
    yield list(tenants.values_list("name", Subquery(own.order_by("-due").values("title")[:1]), Exists(own.filter(state="done"))))
    yield list(Task.objects.annotate(rank=Window(Rank(), partition_by="assignee", order_by="due")).filter(rank=2).order_by("title").values_list("title"))
    yield totals.aggregate(Max("open"))


@step
def browse() -> Results:
    page = Paginator(Task.objects.select_related("project__tenant").filter(details__tags__contains=["größe"]).order_by("due"), 4).page(2)
    yield page.paginator.count, [(task.title, task.project.tenant.name) for task in page]
    for tenant in Tenant.objects.prefetch_related("members", "project_set__task_set").order_by("name"):
        yield sorted(user.username for user in tenant.members.all()), sorted(len(project.task_set.all()) for project in tenant.project_set.all())


def iterate_and_write() -> Results:
    """The iterator must see none of the writes."""
    seen: list[tuple[str, int]] = []
    for task in Task.objects.filter(assignee__isnull=False).iterator(chunk_size=2):
        if not seen:
            Task.objects.update(hours=F("hours") + 1)
        seen.append((task.title, task.hours))
        if task.state == "done":
            violation(lambda: Task.objects.filter(pk=task.pk).update(hours=-1))
            task.save()
    yield sorted(seen)
    yield [task.hours for task in Task.objects.order_by("title").iterator(chunk_size=5)]


@step
def iterator() -> Results:
    yield from iterate_and_write()


@step
def iterator_in_transaction() -> Results:
    with transaction.atomic():
        yield from iterate_and_write()


@step
def sign_up() -> Results:
    with transaction.atomic():
        user = User.objects.create_user("joe")
        user.user_permissions.add(Permission.objects.get(codename="add_task"))
        tenant = Tenant.objects.create(name="tenant 7", plan=Plan.objects.create(name="custom", price=99))
        tenant.task_set.create(project=tenant.project_set.create(name="app"), title="welcome", assignee=user)
        user.tenant_set.add(*Tenant.objects.all())
    yield user.has_perm("tracker.add_task"), user.tenant_set.count()


@step
def bulk_upsert() -> Results:
    projects = Project.objects.filter(name="app")
    tasks = [Task(tenant_id=project.tenant_id, project=project, title=f"task 0 of {n}", hours=20 + n) for project in projects for n in [2, 3]]
    Task.objects.bulk_create(tasks, update_conflicts=True, unique_fields=["tenant", "title"], update_fields=["hours", "details"])
    stored = Task.objects.in_bulk([task.pk for task in tasks])
    assert all((stored[task.pk].tenant_id, stored[task.pk].title) == (task.tenant_id, task.title) for task in tasks), "an object has another row's id"
    Project.objects.bulk_create([Project(tenant=tenant, name="site") for tenant in Tenant.objects.all()], ignore_conflicts=True)
    Plan.objects.bulk_create([Plan(name="team", price=12), Plan(name="pro", price=30)], update_conflicts=True, unique_fields=["name"], update_fields=["price"])
    yield [(tenant.project_set.count(), Tenant.objects.values("plan__price").get(pk=tenant.pk)) for tenant in Tenant.objects.order_by("name")]
    yield from all_tasks()


@step
def bulk_update() -> Results:
    tasks = list(Task.objects.filter(hours__gt=8))
    for task in tasks:
        task.hours //= 2
        task.details["halved"] = True
    yield Task.objects.bulk_update(tasks, ["hours", "details"], batch_size=10)
    yield from all_tasks()


@step
def update_through_relations() -> Results:
    yield Task.objects.filter(project__name="site", tenant__plan__name="team").update(hours=F("hours") * 2)
    yield Task.objects.filter(due=None).update(due=Subquery(Task.objects.filter(tenant=OuterRef("tenant")).order_by("due").values("due")[:1]))
    yield from all_tasks()


@step
def get_or_create() -> Results:
    for tenant in Tenant.objects.order_by("name")[1:3]:
        for hours in [1, 2]:
            project, is_new = tenant.project_set.get_or_create(name="docs")
            yield is_new, tenant.task_set.update_or_create(title="write", defaults={"project": project, "hours": hours})[1]


@step
def constraints() -> Results:
    for project in Project.objects.filter(name="app").order_by("tenant__name")[1:3]:
        yield violation(lambda: Task.objects.filter(tenant=project.tenant_id).update(priority_id=999))
        with transaction.atomic():
            yield violation(lambda: Task.objects.create(tenant_id=project.tenant_id, project=project, title="task 0 of 2"))
            yield violation(lambda: Task.objects.update(hours=-1))
            yield project.task_set.count()


@step
def queue() -> Results:
    def take() -> list[str]:
        tasks = list(Task.objects.select_for_update(skip_locked=True).filter(state="open").order_by("due", "title")[:3])
        for task in tasks:
            task.state = "running"
            task.save()
        return [task.title for task in tasks]

    def take_in_other_session() -> list[str]:
        try:
            with transaction.atomic():
                return take()
        finally:
            connection.close()

    with ThreadPoolExecutor() as other, transaction.atomic():
        yield take()
        yield other.submit(take_in_other_session).result()


@step
def delete() -> Results:
    for rows in [
        Task.objects.filter(project__name="app", assignee__username="eve"),
        Project.objects.filter(name="docs"),
        Tenant.objects.filter(name__in=["tenant 1", "tenant 4"]),
        User.objects.filter(username="bob"),
    ]:
        yield sorted(rows.delete()[1].items())
    yield from all_tasks()


def dump(file: Path) -> list[str]:
    call_command("dumpdata", "auth.User", "tracker", natural_foreign=True, output=str(file))
    # Django cuts times to milliseconds. So 500 microseconds are .000 in the first dump, and no fraction in the second.
    rows = json.loads(file.read_text().replace('.000Z"', 'Z"'))
    for row in rows:
        row["fields"].get("members", []).sort()  # Django reads them in no order.
    return [json.dumps(row, sort_keys=True) for row in rows]


@step
def dumpdata_and_loaddata() -> Results:
    with TemporaryDirectory() as folder:
        file = Path(folder, "dump.json")
        before = dump(file)
        call_command("flush", interactive=False)
        yield Task.objects.count()
        call_command("loaddata", file)
        after = dump(file)
        assert after == before, "\n".join(unified_diff(before, after, "the first dump", "the second dump", n=0, lineterm=""))
    for project in Project.objects.filter(name="app"):
        Task.objects.create(tenant_id=project.tenant_id, project=project, title="after the import")
    yield Task.objects.aggregate(rows=Count("id"), ids=Count("id", distinct=True))
    yield from all_tasks()


@step
def migrate_backwards() -> Results:
    call_command("migrate", "tracker", "0004", verbosity=0)
    yield from task_schema()


class Command(BaseCommand):
    help = "Runs all steps, also after a failure, and prints their results."

    def handle(self, **_options: object) -> None:
        failed = []
        for each in STEPS:
            try:
                for result in each():
                    print(f"{each.__name__}: {result}")
            except Exception as error:
                traceback.print_exception(error, limit=3, chain=False)
                failed.append(each.__name__)
        if failed:
            raise CommandError(f"these steps have failed: {', '.join(failed)}")
