"""gcp/up.py and gcp/down.py, from an empty project to a query and back."""

import json
import sys

from sandbox import ROOT, SandboxTest, error, output

sys.path.insert(0, str(ROOT / "gcp"))
from lib.prerequisites import KEY_PERMISSIONS, PERMISSIONS  # noqa: E402

PROJECT = "omnisql-test"
COMPUTE = f"https://www.googleapis.com/compute/v1/projects/{PROJECT}"
# The smallest quotas that users of new projects have reported.
SMALL_QUOTAS = {"CPUS": 8, "N2_CPUS": 8, "PREEMPTIBLE_CPUS": 0, "SSD_TOTAL_GB": 250, "DISKS_TOTAL_GB": 2048, "INSTANCES": 8}
PROD_QUOTAS = SMALL_QUOTAS | {"N2_CPUS": 16, "SSD_TOTAL_GB": 500}


def quotas(limits, **usage):
    return output({"quotas": [{"metric": metric, "limit": float(limit), "usage": float(usage.get(metric, 0))} for metric, limit in limits.items()]})


def tags(*images):
    package = f"projects/{PROJECT}/locations/europe-west4/repositories/omnisql-dev/packages"
    repository = f"europe-west4-docker.pkg.dev/{PROJECT}/omnisql-dev"
    return output(
        [{"image": f"{repository}/{image}", "tag": f"{package}/{image}/tags/v1", "version": f"{package}/{image}/versions/sha256:0"} for image in images]
    )


def disk(name, cluster=None, location="europe-west4", zone="europe-west4-a", **more):
    labels = {"labels": {"goog-gke-volume": "", "goog-k8s-cluster-name": cluster, "goog-k8s-cluster-location": location}} if cluster else {}
    url = f"{COMPUTE}/zones/{zone}"
    return {"name": name, "zone": url, "selfLink": f"{url}/disks/{name}", "sizeGb": "100", "type": f"{url}/diskTypes/pd-ssd", **labels, **more}


class ProjectTest(SandboxTest):
    """Starts with an empty project that has an owner and a billing account."""

    def setUp(self):
        super().setUp()
        self.on("gcloud auth (application-default )?print-access-token", output("secret-token\n"))
        self.on("curl .*:testIamPermissions$", output({"permissions": PERMISSIONS + KEY_PERMISSIONS}))
        self.on("gcloud billing projects describe", output({"billingEnabled": True, "projectId": PROJECT}))
        self.on("gcloud services list", output([{"config": {"name": "logging.googleapis.com"}, "state": "ENABLED"}]))
        self.on("gcloud compute machine-types describe e2-standard-2 ", output({"guestCpus": 2}))
        self.on("gcloud compute machine-types describe n2-standard-4 ", output({"guestCpus": 4}))
        self.on("gcloud compute project-info describe", quotas({"CPUS_ALL_REGIONS": 12}))
        self.on("gcloud compute regions describe europe-west4 ", quotas(SMALL_QUOTAS))
        self.on("gcloud (compute networks|compute disks|container clusters|artifacts docker tags) list", output([]))
        self.on("gcloud storage buckets describe", error("ERROR: (gcloud.storage.buckets.describe) not found: 404."))
        self.on("gcloud (services enable|storage buckets (create|update)|builds submit|container clusters get-credentials|compute disks delete) ")
        self.on("kubectl (apply|create --dry-run=client|rollout status|get customresourcedefinition|kustomize|delete podmonitorings|wait|exec|describe)")

    def enable_compute(self):
        self.on("gcloud services list", output([{"config": {"name": "compute.googleapis.com"}, "state": "ENABLED"}]))

    def state_file(self, environment):
        return self.root / "terraform/envs" / environment / "terraform.tfstate"

    def types_in_state(self, environment):
        resources = json.loads(self.state_file(environment).read_text())["resources"]
        return {resource["type"] for resource in resources if resource["mode"] == "managed" and resource["instances"]} - {"google_project_service"}

    def change_cluster_in_state(self, environment, change):
        state = json.loads(self.state_file(environment).read_text())
        change(next(resource for resource in state["resources"] if resource["type"] == "google_container_cluster")["instances"][0])
        self.state_file(environment).write_text(json.dumps(state))

    def deleted_disks(self):
        return [call.split()[4] for call in self.calls("gcloud compute disks delete")]


class PrerequisitesTest(ProjectTest):
    def test_all_missing_prerequisites_are_named_at_once(self):
        (self.bin / "gke-gcloud-auth-plugin").unlink()
        self.on("gcloud auth application-default", error("ERROR: Your default credentials were not found."))
        self.on("curl", output({"permissions": [permission for permission in PERMISSIONS if not permission.endswith("setIamPolicy")]}))

        text = self.script("gcp/up.py", "prod", PROJECT, "--yes", succeeds=False)

        for problem in (
            "gke-gcloud-auth-plugin is not installed",
            "gcloud auth application-default login",
            "needs the role Owner in omnisql-test. It lacks artifactregistry.repositories.setIamPolicy",
            "N2_CPUS leaves 8 for europe-west4, but prod needs 16",
            "CPUS_ALL_REGIONS leaves 12 for europe-west4, but prod needs 16",
            "SSD_TOTAL_GB leaves 250 for europe-west4, but prod needs 500",
        ):
            self.assertIn(problem, text)
        self.assertEqual([], self.calls("gcloud storage|.*secret-token"))

    def test_without_tools_it_names_them_and_what_it_could_not_check(self):
        for tool in ("gcloud", "terraform"):
            (self.bin / tool).unlink()
        text = self.script("gcp/up.py", "dev", PROJECT, succeeds=False)
        self.assertRegex(text, "terraform is not installed.*\n- gcloud is not installed")
        self.assertRegex(text, "Could not be checked yet: the settings, .*billing, the APIs, the quotas")

    def test_missing_billing_and_a_wrong_setting_are_named_together(self):
        self.on("gcloud billing", output({"billingEnabled": False, "projectId": PROJECT}))
        text = self.script("gcp/up.py", "dev", PROJECT, "--var", "region=europe", succeeds=False)
        self.assertIn("gcloud billing projects link", text)
        self.assertIn("A region looks like europe-west4", text)

    def test_arm_machines_are_refused_because_cloud_build_cannot_build_for_them(self):
        self.enable_compute()
        self.on("gcloud compute machine-types describe t2a-standard-2 ", output({"guestCpus": 2, "architecture": "ARM64"}))
        text = self.script("gcp/up.py", "dev", PROJECT, "--check", "--var", "machine_type=t2a-standard-2", succeeds=False)
        self.assertIn("t2a-standard-2 is an Arm machine", text)

    def test_check_changes_nothing(self):
        text = self.script("gcp/up.py", "dev", PROJECT, "--check")
        self.assertIn("Could not be checked yet: the quotas", text)
        self.assertEqual([], self.calls("gcloud (services enable|storage)"))

    def test_a_quota_without_room_for_a_replaced_volume_is_only_a_warning(self):
        self.enable_compute()
        self.on("gcloud compute project-info", quotas({"CPUS_ALL_REGIONS": 32}))
        self.on("gcloud compute regions", quotas(PROD_QUOTAS))
        self.assertIn("SSD_TOTAL_GB leaves 500 for europe-west4, but prod needs 600 to replace", self.script("gcp/up.py", "prod", PROJECT, "--check"))

    def test_the_users_settings_take_precedence_and_other_machines_count(self):
        self.enable_compute()
        (self.root / "terraform/envs/dev/terraform.tfvars").write_text('machine_type = "n2-standard-4"\n')
        self.on("gcloud compute regions", quotas(PROD_QUOTAS, N2_CPUS=2))
        self.assertIn("N2_CPUS leaves 14 for europe-west4, but dev needs 16", self.script("gcp/up.py", "dev", PROJECT, "--check", succeeds=False))


class DevTest(ProjectTest):
    def test_from_an_empty_project_through_a_failure_to_a_query_and_back(self):
        up = "gcp/up.py", "dev", PROJECT, "--yes", "--tag", "v1"
        self.on("gcloud builds submit", error("ERROR: (gcloud.builds.submit) build completed with status FAILURE"))
        self.assertIn("run the same command again", self.script(*up, succeeds=False))
        self.assertEqual(1, len(self.calls("gcloud services enable cloudresourcemanager")))
        self.assertEqual([], self.calls("kubectl"))

        # The machines of the first run use the quota, one image was pushed, and Google's Prometheus refuses the first request.
        self.enable_compute()
        self.on("gcloud compute networks list", output([{"name": "omnisql-dev"}]))
        self.on("gcloud compute regions", quotas(SMALL_QUOTAS, CPUS=6))
        self.on("gcloud artifacts", tags("node"))
        self.on("gcloud builds submit")
        self.on("kubectl apply", output(""), error("failed calling webhook"), output(""))
        text = self.script(*up)

        self.assertIn("0 added, 0 changed, 0 destroyed", text)
        (build,) = self.calls("gcloud builds submit")
        self.assertRegex(build, f"--project={PROJECT} .*_IMAGES=postgres operator --service-account=projects/{PROJECT}/serviceAccounts/omnisql-dev-build@")
        installed = (self.folder / "input").read_text()
        for image in ("operator", "node", "postgres"):
            self.assertIn(f"europe-west4-docker.pkg.dev/{PROJECT}/omnisql-dev/{image}:v1", installed)
        self.assertNotIn("localhost/", installed)
        self.assertIn(f"gs://{PROJECT}-omnisql-dev-backup/orders", (self.root / "gcp/kubernetes/target/kustomization.yaml").read_text())
        self.assertRegex(self.calls("kubectl")[-1], "exec orders-0 .*psql --command SELECT")

        down = "gcp/down.py", "dev", PROJECT
        others = [disk("pvc-of-prod", "omnisql", users=["machine"]), disk("pvc-elsewhere", "omnisql-dev", "us-east4-a"), disk("unlabelled")]
        self.on("gcloud compute disks list", output([disk("pvc-1", "omnisql-dev", "europe-west4-a"), *others]), output(others))
        self.assertIn("nothing was removed", self.script(*down, stdin="yes\n", succeeds=False))
        self.assertIn("google_container_cluster", self.types_in_state("dev"))

        self.on("gcloud compute disks delete", error("ERROR: the disk is in use"))
        self.script(*down, stdin=f"{PROJECT}\n", succeeds=False)
        self.assertEqual(set(), self.types_in_state("dev"))
        self.on("gcloud compute disks delete")
        text = self.script(*down, "--yes")
        self.assertEqual(["pvc-1"], self.deleted_disks())
        self.assertIn("- disk unlabelled --zone=europe-west4-a, 100 GB pd-ssd: 17.00 (unused", text)
        self.assertNotIn("pvc-of-prod", text)

    def test_a_plan_needs_approval_and_destroys_a_cluster_or_bucket_only_by_its_address(self):
        up = "gcp/up.py", "dev", PROJECT, "--tag", "v1"
        lock_of_an_earlier_release = 'provider "registry.terraform.io/hashicorp/google" {\n  version = "6.50.0"\n}\n'
        (self.root / "terraform/envs/dev/.terraform.lock.hcl").write_text(lock_of_an_earlier_release)
        self.assertIn("nothing was applied", self.script(*up, stdin="y\n", succeeds=False))
        self.assertFalse(self.state_file("dev").exists())
        self.script(*up, stdin="yes\n")

        cluster, bucket = "module.gke.google_container_cluster.this", "module.backup_bucket.google_storage_bucket.this"
        for address in (cluster, bucket, "module.builder.google_project_iam_member.logs"):
            self.script("terraform", "taint", address, cwd="terraform/envs/dev")
        state = self.state_file("dev").read_text()
        self.assertIn(f"--allow-destroy={bucket} --allow-destroy={cluster}\n", self.script(*up, "--yes", succeeds=False))
        self.assertIn(f": --allow-destroy={bucket}\n", self.script(*up, "--yes", f"--allow-destroy={cluster}", succeeds=False))
        self.assertEqual(state, self.state_file("dev").read_text())
        self.assertIn("3 destroyed", self.script(*up, "--yes", f"--allow-destroy={cluster}", f"--allow-destroy={bucket}"))

    def test_the_volumes_of_a_cluster_that_is_not_in_the_state_stay(self):
        self.on("gcloud compute disks list", output([disk("pvc-1", "omnisql-dev", "europe-west4-a")]))
        self.on("gcloud container clusters list", output([{"name": "omnisql-dev", "location": "europe-west4-a", "status": "RUNNING"}]))
        self.script("gcp/down.py", "dev", PROJECT, "--yes")
        self.assertEqual([], self.deleted_disks())


class ProtectedTest(ProjectTest):
    def test_prod_is_removed_except_for_its_key_and_on_request_its_data(self):
        self.on("gcloud compute project-info", quotas({"CPUS_ALL_REGIONS": 32}))
        self.on("gcloud compute regions", quotas(PROD_QUOTAS))
        self.script("gcp/up.py", "prod", PROJECT, "--yes")

        # GKE 1.35 reports this state for ENCRYPTED.
        self.change_cluster_in_state("prod", lambda cluster: cluster["attributes"]["database_encryption"][0].update(state="ALL_OBJECTS_ENCRYPTION_ENABLED"))
        self.script("terraform", "plan", "-detailed-exitcode", f"-var=project_id={PROJECT}", cwd="terraform/envs/prod")

        self.change_cluster_in_state("prod", lambda cluster: cluster.update(status="tainted"))
        state = self.state_file("prod").read_text()
        text = self.script("gcp/up.py", "prod", PROJECT, "--yes", "--allow-destroy=module.gke.google_container_cluster.this", succeeds=False)
        self.assertIn("is protected, so nothing was applied", text)
        self.assertEqual(state, self.state_file("prod").read_text())

        self.on("gcloud compute disks list", output([disk("pvc-1", "omnisql")]))
        text = self.script("gcp/down.py", "prod", PROJECT, "--yes")
        self.assertEqual({"google_kms_key_ring", "google_kms_crypto_key", "google_storage_bucket"}, self.types_in_state("prod"))
        self.assertEqual([], self.deleted_disks())
        self.assertRegex(text, f"- disk pvc-1 .*: 17.00\n- backups in gs://{PROJECT}-omnisql-backup.*\n- key ")

        self.script("gcp/down.py", "prod", PROJECT, "--yes", "--delete-data")
        self.assertEqual({"google_kms_key_ring", "google_kms_crypto_key"}, self.types_in_state("prod"))
        self.assertEqual(["pvc-1"], self.deleted_disks())

    def test_virtual_machines_are_removed_and_on_request_their_data(self):
        self.script("terraform", "init", cwd="terraform/envs/vm")
        self.script("terraform", "apply", "-auto-approve", f"-var=project_id={PROJECT}", "-var=package_bucket=packages", cwd="terraform/envs/vm")
        down = "gcp/down.py", "vm", PROJECT, "--yes", "--var", "package_bucket=packages"
        self.on("gcloud compute disks list", output([disk("omnisql-vm-1-data"), disk("omnisql-vm-2-data", zone="us-east4-a")]))

        self.assertIn(f"backups in gs://{PROJECT}-omnisql-vm-backup", self.script(*down))
        kept = {f"google_compute_{kind}" for kind in ("disk", "address", "subnetwork", "network")} | {"google_storage_bucket"}
        self.assertEqual(kept, self.types_in_state("vm"))
        self.assertEqual([], self.deleted_disks())

        self.script(*down, "--delete-data")
        self.assertEqual(set(), self.types_in_state("vm"))
        self.assertEqual(["omnisql-vm-1-data"], self.deleted_disks())
