#!/usr/bin/env python3
"""Creates a database on GKE in a Google Cloud project: checks the prerequisites, applies Terraform, builds the images, installs the operator
and runs a query. Run it again after a failure, or to apply changed settings or sources."""

import hashlib
import json
import os
import re
import shlex
import tempfile
import time

from lib.commands import ROOT, Failure, ask, gcloud, main, read, run, step
from lib.environment import Environment, parser
from lib.plans import is_protected, losses
from lib.prerequisites import Prerequisites

IMAGES = ("node", "postgres", "operator")
MODULE_SOURCES = ("pom.xml", "*/*.xml", "*/src/main/**/*", "libs/*/pom.xml", "libs/*/src/main/**/*")
IMAGE_SOURCES = (
    *MODULE_SOURCES,
    "compose/prometheus/alerts.yml",
    "config/jvm.options",
    "crds/*",
    "docs/openapi.yaml",
    "images/**/*",
    "scripts/java-runtime.sh",
)
DEPLOY_ATTEMPTS = 20
DEPLOY_PAUSE_SECONDS = 5


def check(environment, read_only):
    """Returns what the environment needs, or fails with everything that is missing."""
    found = Prerequisites(environment, may_enable_compute=not read_only)
    if found.disabled_services:
        print("APIs that will be enabled:", ", ".join(found.disabled_services))
    if found.unchecked:
        print("Could not be checked yet:", ", ".join(found.unchecked))
    for warning in found.warnings:
        print("Warning:", warning)
    if found.problems:
        raise Failure("these prerequisites are missing:\n" + "\n".join(f"- {problem}" for problem in found.problems))
    print("No problem found.")
    return found.needs


def refuse_losses(lost, may_destroy):
    for address, attributes in lost.items():
        if is_protected(attributes):  # Terraform would destroy the machines, and only then fail.
            raise Failure(f"the plan above destroys {address}, which is protected, so nothing was applied. gcp/down.py can remove it.")
    refused = sorted(lost.keys() - may_destroy)
    if refused:
        options = shlex.join(f"--allow-destroy={address}" for address in refused)
        raise Failure(f"the plan above destroys a cluster, disk or bucket, so nothing was applied. If its data may be lost, add: {options}")


def provision(environment, needs, confirmed, may_destroy):
    """Applies the very plan that was checked and approved."""
    read("terraform/state-bucket.sh", environment.project, needs["region"])
    environment.init()
    with tempfile.TemporaryDirectory() as folder:
        file = f"{folder}/plan"
        environment.terraform("plan", "-input=false", f"-out={file}", *environment.variables)
        plan = json.loads(read("terraform", "show", "-json", file, cwd=environment.folder))
        refuse_losses(losses(plan), may_destroy)
        if not confirmed and plan.get("applyable", True) and ask("Type yes to apply this plan: ") != "yes":
            raise Failure("not confirmed, so nothing was applied.")
        environment.terraform("apply", "-input=false", file)
    return environment.outputs()


def source_tag():
    """A tag that changes with the sources of the images, so that a repeated run neither builds nor restarts anything."""
    digest = hashlib.sha256()
    for file in sorted({file for pattern in IMAGE_SOURCES for file in ROOT.glob(pattern) if file.is_file()}):
        digest.update(bytes(file.relative_to(ROOT)) + hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()[:12]


def build(project, outputs, tag):
    """Builds only the images that are missing: prod's registry refuses to change a tag."""
    repository = outputs["repository"]
    tags = gcloud(project, "artifacts", "docker", "tags", "list", repository)
    missing = [image for image in IMAGES if not any(entry["tag"].endswith(f"/packages/{image}/tags/{tag}") for entry in tags)]
    if not missing:
        print(f"The registry has all images with the tag {tag}.")
        return
    builder = "--account", outputs["build_service_account"], "--bucket", outputs["build_bucket"]
    run("gcp/push-images.sh", "--repository", repository, "--tag", tag, "--cloud-build", *builder, *missing)


def install_operator(repository, tag):
    run("kubectl", "apply", "--server-side", "-f", "-", stdin=read("manifests/install.sh", "--images", repository, tag))
    run("kubectl", "rollout", "status", "deployment/omnisql-operator", "--namespace", "omnisql-system", "--timeout=10m")


def deploy(name, outputs, tag):
    command = ["gcp/deploy.sh", "--env", name, "--repository", outputs["repository"], "--tag", tag]
    command += ["--backup-account", outputs["backup_service_account"], "--backup-bucket", outputs["backup_bucket"]]
    if outputs["storage_class"]:
        command += ["--storage-class", outputs["storage_class"]]
    # In a new cluster, Google's Prometheus may not accept its objects yet.
    for _ in range(DEPLOY_ATTEMPTS - 1):
        try:
            return run(*command)
        except Failure:
            print(f"Trying again in {DEPLOY_PAUSE_SECONDS} seconds.", flush=True)
            time.sleep(DEPLOY_PAUSE_SECONDS)
    return run(*command)


def query():
    try:
        run("kubectl", "wait", "osc/orders", "--namespace", "omnisql", "--for=condition=Ready", "--timeout=20m")
    except Failure:
        run("kubectl", "describe", "osc/orders", "--namespace", "omnisql")
        raise Failure("the database is not ready. The message of its condition Ready, above, has the cause.") from None
    run("kubectl", "exec", "orders-0", "--namespace", "omnisql", "--", "psql", "--command", "SELECT version()")


def up():
    options = parser(__doc__, ["dev", "prod"])
    options.add_argument("--check", action="store_true", help="only check the prerequisites, and change nothing")
    options.add_argument("--allow-destroy", action="append", default=[], metavar="ADDRESS", help="a cluster, disk or bucket that Terraform may destroy")
    options.add_argument("--tag", help="tag of the images (default: a digest of their sources)")
    arguments = options.parse_args()
    if arguments.tag is not None and not re.fullmatch("[A-Za-z0-9_][A-Za-z0-9._-]{0,127}", arguments.tag):
        options.error("a tag has at most 128 letters, digits, underscores, dots and hyphens, and does not begin with a dot or hyphen")
    environment = Environment(arguments)

    step("Prerequisites")
    needs = check(environment, arguments.check)
    if arguments.check:
        return
    step("Google Cloud resources")
    outputs = provision(environment, needs, arguments.yes, arguments.allow_destroy)
    step("Images")
    tag = arguments.tag or source_tag()
    build(environment.project, outputs, tag)

    credentials = ["gcloud", "container", "clusters", "get-credentials", needs["cluster"]]
    credentials += [f"--location={needs['location']}", f"--project={environment.project}", "--dns-endpoint"]
    # A configuration of its own, so that the user's current context can neither change nor be used by mistake.
    with tempfile.TemporaryDirectory() as folder:
        os.environ["KUBECONFIG"] = f"{folder}/kubeconfig"
        step("Operator")
        run(*credentials)
        install_operator(outputs["repository"], tag)
        step("Database")
        deploy(environment.name, outputs, tag)
        query()

    step("The database is ready")
    print(f"Connect:\n  {' '.join(credentials)}\n  kubectl exec -it orders-0 --namespace omnisql -- psql")
    print("Applications find the address and the password in the Secret orders-app: see docs/kubernetes.md#connect.")
    print(f"It costs money until you run: gcp/down.py {environment.name} {environment.project}")


if __name__ == "__main__":
    main(up)
