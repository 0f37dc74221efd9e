"""The scripts that build for Google's machines, and the startup script that runs on them."""

import base64
import io
import json
import tarfile

from sandbox import SandboxTest, error, output

ATTRIBUTES = {
    "package": "gs://packages/omnisql-node.tar.gz",
    "secret": "projects/p/secrets/password/versions/latest",
    "peer-secret": "projects/p/secrets/peers",
    "authority": "projects/p/secrets/authority",
    "backups": "gs://backups/test",
    "node": "1",
    "cluster": "test",
    "members": "1=10.40.0.2:17000",
}
ELF_X86_64, ELF_ARM64, ELF_S390 = 62, 183, 22


def http(status, body=""):
    """The answer of curl with -o and -w %{http_code}."""
    return {"output": str(status), "file": body}


def secret(text):
    return http(200, json.dumps({"payload": {"data": base64.b64encode(text.encode()).decode()}}, indent=2))


def package():
    """An archive whose install.sh prints the settings and secrets that it gets."""
    script = b'#!/bin/sh\ncat "$1"\necho "installed with $(cat "$2") and $(cat "$3")"\necho "authority: ${4:+$(cat "$4")}"\n'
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
        self.on("curl .*/authority/versions/1:access$", secret("ours"))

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

    def test_the_node_gets_tls_and_backups(self):
        text = self.script("gcp/vm/startup.sh")
        self.assertIn("authority: ours\n", text)
        self.assertIn("OMNISQL_BACKUP_LOCATION=gs://backups/test\nOMNISQL_BACKUP_WORKLOAD_IDENTITY=true\n", text)
        self.assertNotIn("INSECURE", text)

    def test_tls_is_off_only_on_request(self):
        self.on("curl .*/attributes/omnisql-insecure$", http(200, "true"))
        text = self.script("gcp/vm/startup.sh")
        self.assertIn("OMNISQL_INSECURE=true\n", text)
        self.assertIn("authority: \n", text)

    def test_the_first_machine_creates_the_authority_and_uses_the_first_version(self):
        self.on("curl .*/authority/versions/1:access$", http(404), secret("first"))
        self.on("curl .*/authority:addVersion$", http(200))
        text = self.script("gcp/vm/startup.sh")
        self.assertIn("authority: first\n", text)
        self.assertNotIn("PRIVATE KEY", text)
        self.assertEqual(1, len(self.calls("curl .*:addVersion$")))

    def test_it_gives_up_after_ten_minutes(self):
        self.on("curl .*alt=media$", http(403))
        self.assertIn("still answers 403", self.script("gcp/vm/startup.sh", succeeds=False))
        self.assertEqual(600, sum(int(call.split()[1]) for call in self.calls("sleep")))

    def test_the_node_runs_debians_postgresql_instead_of_the_embedded_one(self):
        self.assertIn("OMNISQL_POSTGRES_PROGRAMS_FOLDER=/usr/lib/postgresql/17/bin\n", self.script("gcp/vm/startup.sh"))

    def test_it_enlarges_the_file_system_of_a_mounted_disk(self):
        self.script("gcp/vm/startup.sh")
        self.assertEqual(["resize2fs /dev/disk/by-id/google-omnisql-data"], self.calls("resize2fs"))


class PlatformTest(SandboxTest):
    def setUp(self):
        super().setUp()
        self.on("uname -s", output("Linux\n"))
        self.on("uname -m", output("x86_64\n"))

    def use_jdk(self, machine, loader=b"ld-linux"):
        """A JDK of which only the version and the beginning of the program java exist."""
        jdk = self.folder / "jdk"
        (jdk / "bin").mkdir(parents=True, exist_ok=True)
        (jdk / "release").write_text('JAVA_VERSION="25"\n')
        for name in ("java", "javac"):
            (jdk / "bin" / name).write_bytes(b"\x7fELF".ljust(18, b"\0") + machine.to_bytes(2, "little") + loader)
            (jdk / "bin" / name).chmod(0o755)
        self.variables["JAVA_HOME"] = str(jdk)

    def assert_refused(self, message, *options):
        for script in ("images/build.sh", "gcp/vm/package.sh"):
            with self.subTest(script=script, message=message):
                self.assertIn(message, self.script(script, *options, succeeds=False))
                self.assertEqual([], self.calls("docker"))

    def test_no_runtime_is_packed_on_macos(self):
        self.on("uname", output("Darwin\n"))
        self.assert_refused("run it on Linux")

    def test_no_runtime_is_packed_for_another_processor(self):
        self.use_jdk(ELF_ARM64)
        self.assert_refused("is for linux/arm64, so its runtime would not run on linux/amd64", "--platform", "linux/amd64")
        self.use_jdk(ELF_X86_64)
        self.assert_refused("is for linux/amd64, so its runtime would not run on linux/arm64", "--platform", "linux/arm64")
        self.use_jdk(ELF_S390)
        self.assert_refused("neither for x86-64 nor for arm64")

    def test_no_runtime_is_packed_for_another_c_library(self):
        self.use_jdk(ELF_X86_64, b"/lib/ld-musl-x86_64.so.1")
        self.assert_refused("is for musl")

    def test_an_unknown_platform_is_refused(self):
        self.assert_refused("must be linux/amd64 or linux/arm64", "--platform", "arm")

    def test_an_archive_for_another_processor_is_not_installed(self):
        (self.root / "gcp/vm/release").write_text("1\n")
        java = self.root / "gcp/vm/lib/runtime/bin/java"
        java.parent.mkdir(parents=True)
        java.write_bytes(b"\x7fELF\0")
        java.chmod(0o755)
        # Without mkdir, the script could change nothing on this machine even if it went on.
        (self.bin / "mkdir").unlink()
        self.assertIn("Create the archive on Linux on x86_64", self.script("gcp/vm/install.sh", "settings", "password", "secret", succeeds=False))

    def test_no_image_is_pushed_for_another_platform(self):
        self.use_jdk(ELF_ARM64)
        for system in ("Linux", "Darwin"):
            self.on("uname -s", output(f"{system}\n"))
            self.assertIn("Use --cloud-build", self.script("gcp/push-images.sh", "--repository", "registry.example/p/r", "--tag", "1", succeeds=False))
            self.assertEqual([], self.calls("docker"))


class CloudBuildTest(SandboxTest):
    def submit(self, message):
        self.on("gcloud builds submit", error(message))
        return self.script("gcp/push-images.sh", "--repository", "registry.example/p/r", "--tag", "1", "--cloud-build", succeeds=False)

    def test_a_failed_build_shows_the_end_of_its_log_in_order(self):
        self.on("gcloud logging read .*build_id=.0a1b-2c.* --project=p ", output("second\nfirst\n"))
        text = self.submit("Created [https://cloudbuild.googleapis.com/v1/projects/p/locations/global/builds/0a1b-2c].\nERROR: status FAILURE")
        self.assertRegex(text, "(?s)status FAILURE.*\nfirst\nsecond\n")

    def test_a_refused_build_has_no_log(self):
        self.assertIn("PERMISSION_DENIED", self.submit("ERROR: (gcloud.builds.submit) PERMISSION_DENIED"))
        self.assertEqual([], self.calls("gcloud logging"))


class ImageNamesTest(SandboxTest):
    """The image postgres has no Java runtime, so its build needs only Docker."""

    def names(self, *options):
        self.on("docker (build|tag) ")
        self.on("docker run ", output("postgres (PostgreSQL) 17.6 (Debian 17.6-1)\n"))
        self.on("docker images ", output("localhost/omnisql/postgres:dev\nregistry.example/team/postgres:dev\n"))
        self.script("images/build.sh", *options, "postgres")
        return {call.split()[-1] for call in self.calls("docker tag")}

    def test_by_default_an_image_has_only_a_local_name(self):
        self.assertEqual({"localhost/omnisql/postgres:dev", "localhost/omnisql/postgres:17.6"}, self.names())

    def test_prefix_and_platform_reach_docker(self):
        names = self.names("--prefix", "registry.example/team", "--platform", "linux/arm64")
        self.assertEqual({"registry.example/team/postgres:dev", "registry.example/team/postgres:17.6"}, names)
        self.assertEqual(2, len(self.calls("docker (build|run) --platform=linux/arm64 ")))
