"""Today's Terraform files continue with the state of the last release."""

import json
import re
import subprocess
import sys

from sandbox import ROOT, SandboxTest

RELEASE = "aec149cebb2445b075f549eed82b15c9fa255842"
# The provider of terraform/check never replaces a resource. So list a change here only if Google's provider makes it in place.
CHANGED_IN_PLACE = {
    ("google_compute_instance", "metadata"),
    ("google_container_cluster", "control_plane_endpoints_config"),
    ("google_storage_bucket", "lifecycle_rule"),
}


class ReleaseStateTest(SandboxTest):
    def setUp(self):
        super().setUp()
        archive = subprocess.run(["git", "archive", RELEASE, "terraform", "gcp"], cwd=ROOT, capture_output=True, check=False)
        if archive.returncode:
            print("SKIPPED: the state of the last release: the Git history does not have it", file=sys.stderr)
            self.skipTest("no history")
        self.release = self.folder / "release"
        self.release.mkdir()
        subprocess.run(["tar", "-x", "--exclude=backend.tf", "-C", self.release], input=archive.stdout, check=True)
        version = json.loads((ROOT / "terraform/check/provider/google-schema.json").read_text())["provider_version"]
        for file in self.release.glob("terraform/*/*/versions.tf"):
            file.write_text(re.sub(r'\bversion = "[\d.]+"', f'version = "{version}"', file.read_text()))

    def changes(self, environment, *variables):
        """The resources that today's plan touches."""
        folder = f"terraform/envs/{environment}"
        options = "-var=project_id=omnisql-test", *variables
        self.script("terraform", "init", cwd=self.release / folder)
        self.script("terraform", "apply", "-auto-approve", *options, cwd=self.release / folder)
        (self.release / folder / "terraform.tfstate").rename(self.root / folder / "terraform.tfstate")
        self.script("terraform", "init", cwd=folder)
        self.script("terraform", "plan", "-out=plan", *options, cwd=folder)
        resources = json.loads(self.script("terraform", "show", "-json", "plan", cwd=folder))["resource_changes"]
        self.assertIn(["no-op"], [resource["change"]["actions"] for resource in resources])
        return [resource for resource in resources if resource["change"]["actions"] not in (["no-op"], ["create"])]

    def test_nothing_is_destroyed_or_replaced(self):
        for arguments in (["dev"], ["prod"], ["vm", "-var=package_bucket=packages"]):
            for resource in self.changes(*arguments):
                with self.subTest(environment=arguments[0], resource=resource["address"]):
                    change = resource["change"]
                    self.assertEqual(["update"], change["actions"])
                    changed = {(resource["type"], name) for name, value in change["before"].items() if change["after"].get(name) != value}
                    self.assertLessEqual(changed, CHANGED_IN_PLACE)
