"""The scripts that build for Google's machines, and the startup script that runs on them."""

import base64
import io
import json
import tarfile

from sandbox import SandboxTest, output

ATTRIBUTES = {
    "package": "gs://packages/omnisql-node.tar.gz",
    "secret": "projects/p/secrets/password/versions/latest",
    "peer-secret": "projects/p/secrets/peers",
    "node": "1",
    "cluster": "test",
    "members": "1=10.40.0.2:17000",
}


def http(status, body=""):
    """The answer of curl with -o and -w %{http_code}."""
    return {"output": str(status), "file": body}


def secret(text):
    return http(200, json.dumps({"payload": {"data": base64.b64encode(text.encode()).decode()}}, indent=2))


def package():
    """An archive whose install.sh prints the secrets that it gets."""
    script = b'#!/bin/sh\necho "installed with $(cat "$2") and $(cat "$3")"\n'
    entry, archive = tarfile.TarInfo("omnisql-node/install.sh"), io.BytesIO()
    entry.size, entry.mode = len(script), 0o755
    with tarfile.open(fileobj=archive, mode="w:gz") as tar:
        tar.addfile(entry, io.BytesIO(script))
    return http(200, archive.getvalue().decode("latin-1"))


class StartupTest(SandboxTest):
    def setUp(self):
        super().setUp()
        self.on("mountpoint|resize2fs|sleep")
        self.on("curl .*/attributes/", http(404))
        for name, value in ATTRIBUTES.items():
            self.on(f"curl .*/attributes/omnisql-{name}$", http(200, value))
        self.on("curl .*/default/token$", output({"access_token": "secret-token", "expires_in": 3599, "token_type": "Bearer"}))
        self.on("curl .*alt=media$", package())
        self.on("curl .*/password/versions/latest:access$", secret("password"))
        self.on("curl .*/peers/versions/1:access$", secret("shared"))

    def test_it_waits_for_new_grants(self):
        self.on("curl .*alt=media$", http(403), http(403), package())
        self.on("curl .*/password/versions/latest:access$", http(403), secret("password"))
        self.on("curl .*/peers/versions/1:access$", http(403), secret("shared"))
        self.assertIn("installed with password and shared", self.script("gcp/vm/startup.sh"))
        self.assertEqual([], self.calls(".*(addVersion|secret-token)"))

    def test_the_first_machine_creates_the_shared_secret(self):
        self.on("curl .*/peers/versions/1:access$", http(404), secret("first"))
        self.on("curl .*/peers:addVersion$", http(403), http(200))
        self.assertIn("installed with password and first", self.script("gcp/vm/startup.sh"))

    def test_it_gives_up_after_ten_minutes(self):
        self.on("curl .*alt=media$", http(403))
        self.assertIn("still answers 403", self.script("gcp/vm/startup.sh", succeeds=False))
        self.assertEqual(600, sum(int(call.split()[1]) for call in self.calls("sleep")))

    def test_it_enlarges_the_file_system_of_a_mounted_disk(self):
        self.script("gcp/vm/startup.sh")
        self.assertEqual(["resize2fs /dev/disk/by-id/google-omnisql-data"], self.calls("resize2fs"))


class PlatformTest(SandboxTest):
    def test_no_archive_is_made_on_macos(self):
        self.on("uname", output("Darwin\n"))
        self.assertIn("run it on Linux", self.script("gcp/vm/package.sh", succeeds=False))

    def test_an_archive_for_another_processor_is_not_installed(self):
        self.on("uname", output("x86_64\n"))
        (self.root / "gcp/vm/release").write_text("1\n")
        java = self.root / "gcp/vm/runtime/bin/java"
        java.parent.mkdir(parents=True)
        java.write_bytes(b"\x7fELF\0")
        java.chmod(0o755)
        # Without mkdir, the script could change nothing on this machine even if it went on.
        (self.bin / "mkdir").unlink()
        self.assertIn("Create the archive on Linux on x86_64", self.script("gcp/vm/install.sh", "settings", "password", "secret", succeeds=False))

    def test_no_image_is_built_for_another_platform(self):
        for platform in ("Darwin arm64", "Linux aarch64"):
            self.on("uname", output(f"{platform}\n"))
            self.assertIn("Use --cloud-build", self.script("gcp/push-images.sh", "--repository", "registry.example/p/r", "--tag", "1", succeeds=False))
