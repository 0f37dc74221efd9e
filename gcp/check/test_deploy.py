"""gcp/deploy.sh upgrades a database that its user has changed, with a real API server."""

import json
import subprocess
import time
import unittest

from api_server import START_TIMEOUT_SECONDS, api_server
from sandbox import ROOT

DATABASE = "osc/orders", "--namespace=omnisql"


def definition_of_google(kind, plural):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    version = {"name": "v1", "served": True, "storage": True, "schema": schema}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.monitoring.googleapis.com"},
        "spec": {"group": "monitoring.googleapis.com", "scope": "Namespaced", "names": {"kind": kind, "plural": plural}, "versions": [version]},
    }


def is_established(definition):
    return any((condition["type"], condition["status"]) == ("Established", "True") for condition in definition["status"].get("conditions") or [])


class DeployTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.environment = cls.enterClassContext(api_server())
        cls.kubectl("create", "-f", ROOT / "crds/omnisqlclusters.omnisql.io.yaml")
        for names in (("PodMonitoring", "podmonitorings"), ("Rules", "rules")):
            cls.kubectl("create", "-f", "-", stdin=json.dumps(definition_of_google(*names)))
        # kubectl wait fails at once for a definition that has no conditions yet.
        deadline = time.monotonic() + START_TIMEOUT_SECONDS
        while not all(map(is_established, json.loads(cls.kubectl("get", "customresourcedefinitions", "--output=json"))["items"])):
            assert time.monotonic() < deadline, "the definitions are not established"
            time.sleep(0.2)

    @classmethod
    def execute(cls, *command, stdin="", succeeds=True):
        result = subprocess.run(command, env=cls.environment, input=stdin, capture_output=True, text=True, timeout=600, check=False)
        assert succeeds == (result.returncode == 0), result.stdout + result.stderr
        return result

    @classmethod
    def kubectl(cls, *arguments, stdin=""):
        return cls.execute("kubectl", *arguments, stdin=stdin).stdout

    def setUp(self):
        self.addCleanup(self.kubectl, "delete", *DATABASE)
        self.deploy("1")

    def deploy(self, tag, *options, succeeds=True):
        command = ROOT / "gcp/deploy.sh", "--env", "prod", "--repository", "registry.example/omnisql", "--tag", tag
        return self.execute(*command, *options, succeeds=succeeds)

    def patch(self, **spec):
        self.kubectl("patch", *DATABASE, "--type=merge", f"--patch={json.dumps({'spec': spec})}")

    def spec(self):
        return json.loads(self.kubectl("get", *DATABASE, "--output=json"))["spec"]

    def assert_upgrades_only_the_images(self, tag):
        before = self.spec()
        messages = self.deploy(tag).stderr
        before["images"] |= {name: f"registry.example/omnisql/{name}:{tag}" for name in ("node", "postgres")}
        self.assertEqual(before, self.spec())
        return messages

    def test_every_upgrade_keeps_what_the_user_has_changed(self):
        self.kubectl("scale", *DATABASE, "--replicas=5")
        self.patch(storage={"size": "200Gi"}, resources={"postgres": {"memory": "12Gi"}}, hibernate=True)
        self.assertIn('spec.storage.size stays "200Gi"', self.assert_upgrades_only_the_images("2"))
        self.kubectl("scale", *DATABASE, "--replicas=1")
        self.assert_upgrades_only_the_images("3")

    def test_no_member_is_removed_although_the_field_has_no_other_manager(self):
        objects = self.deploy("1", "--print").stdout.replace("replicas: 3", "replicas: 5")
        self.kubectl("apply", "--server-side", "-f", "-", stdin=objects)
        self.assertIn("spec.replicas stays 5", self.assert_upgrades_only_the_images("2"))

    def test_a_field_that_the_user_has_not_changed_follows_the_files(self):
        self.kubectl("apply", "--server-side", "-f", "-", stdin=self.deploy("1", "--print").stdout.replace("memory: 8Gi", "memory: 6Gi"))
        self.kubectl("scale", *DATABASE, "--replicas=5")
        self.deploy("2")
        self.assertEqual("8Gi", self.spec()["resources"]["postgres"]["memory"])

    def test_the_users_image_of_postgresql_stays_while_the_node_is_upgraded(self):
        self.patch(images={"postgres": "registry.example/own/postgis:1"})
        self.assertIn('spec.images.postgres stays "registry.example/own/postgis:1"', self.deploy("2").stderr)
        self.assertEqual("registry.example/own/postgis:1", self.spec()["images"]["postgres"])
        self.assertEqual("registry.example/omnisql/node:2", self.spec()["images"]["node"])

    def test_a_node_image_of_the_user_is_neither_replaced_nor_taken_for_an_upgrade(self):
        self.patch(images={"node": "registry.example/own/node:1"})
        before = self.spec()
        self.assertIn(".spec.images.node", self.deploy("2", succeeds=False).stderr)
        self.assertEqual(before, self.spec())
