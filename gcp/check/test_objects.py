"""What gcp/deploy.sh renders with the real kustomize."""

import re
import subprocess
import sys
import unittest

import yaml
from sandbox import ROOT

sys.path.insert(0, str(ROOT / "gcp"))
from lib.quotas import VOLUME_GB  # noqa: E402

# In millicores, after GKE's reservation for the system.
ALLOCATABLE_OF_4_CPUS = 3920


def render_all(environment, *options):
    command = [ROOT / "gcp/deploy.sh", "--env", environment, "--repository", "registry.example/omnisql", "--tag", "1", "--print", *options]
    return list(yaml.safe_load_all(subprocess.run(command, check=True, capture_output=True, text=True).stdout))


def render(environment, *options):
    return {item["kind"]: item for item in render_all(environment, *options)}


class ObjectsTest(unittest.TestCase):
    def test_googles_prometheus_gets_the_alerts_and_the_job_that_they_select(self):
        objects = render("dev")
        alerts = (ROOT / "compose/prometheus/alerts.yml").read_text()
        self.assertEqual(yaml.safe_load(alerts), objects["Rules"]["spec"])
        self.assertEqual(objects["OmniSqlCluster"]["metadata"]["namespace"], objects["Rules"]["metadata"]["namespace"])
        jobs = {item["metadata"]["name"] for item in render_all("dev") if item["kind"] == "PodMonitoring"}
        self.assertEqual({"omnisql", "omnisql-gateway", "omnisql-router"}, jobs)
        for job in jobs:
            self.assertIn(f'up{{job="{job}"}}', alerts)
        # A pod that cannot be scheduled is no target, so only its peers can report it.
        self.assertIn("omnisql_peer_connected == 0", alerts)

    def test_the_quota_check_knows_the_size_of_the_volumes(self):
        for environment, size in VOLUME_GB.items():
            spec = render(environment)["OmniSqlCluster"]["spec"]
            self.assertEqual((3, f"{size}Gi"), (spec["replicas"], spec["storage"]["size"]))

    def test_a_pod_of_prod_leaves_a_cpu_for_the_pods_of_gke(self):
        requests = [container["cpu"] for container in render("prod")["OmniSqlCluster"]["spec"]["resources"].values()]
        millicores = sum(int(cpu[:-1]) if cpu.endswith("m") else 1000 * int(cpu) for cpu in requests)
        self.assertLessEqual(millicores, ALLOCATABLE_OF_4_CPUS - 1000)

    def test_each_environment_can_place_five_members(self):
        for environment, zones in (("dev", 1), ("prod", 3)):
            scheduling = render(environment)["OmniSqlCluster"]["spec"]["scheduling"]
            machines = re.search(r'"nodes_per_zone".*max = (\d+)', (ROOT / f"terraform/envs/{environment}/values_override.tf").read_text())[1]
            domains = {"kubernetes.io/hostname": zones * int(machines), "topology.kubernetes.io/zone": zones}
            self.assertTrue(scheduling["antiAffinity"] == "preferred" or domains[scheduling["topologyKey"]] >= 5, environment)

    def test_prod_keeps_the_volume_of_a_zone_that_is_down_for_hours(self):
        self.assertGreaterEqual(render("prod")["OmniSqlCluster"]["spec"]["recovery"]["replaceAfterSeconds"], 6 * 3600)

    def test_the_storage_class_can_be_chosen(self):
        storage = render("prod", "--storage-class", "omnisql-hyperdisk")["OmniSqlCluster"]["spec"]["storage"]
        self.assertEqual(("omnisql-hyperdisk", "100Gi"), (storage["storageClassName"], storage["size"]))

    def test_backups_go_to_the_bucket_with_the_service_account_that_terraform_admits(self):
        cluster = render("prod", "--backup-account", "backup@example.org", "--backup-bucket", "vault")["OmniSqlCluster"]
        self.assertEqual({"location": "gs://vault/orders", "workloadIdentity": True}, cluster["spec"]["backup"]["store"])
        self.assertEqual({"iam.gke.io/gcp-service-account": "backup@example.org"}, cluster["spec"]["serviceAccount"]["annotations"])
        # The operator gives the ServiceAccount of the pods the name of the cluster.
        variables = (ROOT / "terraform/envs/shared/variables.tf").read_text()
        admitted = re.search(r'variable "backup_clusters" {.*?default += \["(.*?)"\]', variables, re.DOTALL)[1]
        self.assertEqual("{namespace}/{name}".format(**cluster["metadata"]), admitted)
