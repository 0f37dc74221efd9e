"""Tests scripts/push-release-images.sh, with a fake Docker."""

from sandbox import SandboxTest, error, output

NODE, MINOR = "registry.example/team/node:1.2.0", "registry.example/team/postgres:17.6"
FILES = [f"omnisql-images-1.2.0-linux-{architecture}.tar.gz" for architecture in ("amd64", "arm64")]


def loaded(*names):
    return output("".join(f"Loaded image: {name}\n" for name in names))


class PushTest(SandboxTest):
    def setUp(self):
        super().setUp()
        self.on("docker (tag|push|manifest) ")
        self.on("docker load ", loaded(MINOR, NODE))

    def push(self, succeeds=True):
        return self.script("scripts/push-release-images.sh", *FILES, succeeds=succeeds)

    def test_each_name_gets_the_images_of_both_files(self):
        self.on("docker manifest inspect ", error(f"no such manifest: {MINOR}"))
        self.push()
        self.assertEqual(
            [f"docker load --input {FILES[0]}", f"docker tag {NODE} {NODE}-amd64", f"docker load --input {FILES[1]}", f"docker tag {NODE} {NODE}-arm64"],
            self.calls(f"docker (load|tag {NODE})"),
        )
        self.assertEqual([f"docker manifest create {name} {name}-amd64 {name}-arm64" for name in (NODE, MINOR)], self.calls("docker manifest create"))
        self.assertEqual([NODE, MINOR], [call.split()[-1] for call in self.calls("docker manifest push")])

    def test_a_published_minor_version_stays(self):
        self.push()
        self.assertEqual([f"{NODE}-amd64", f"{NODE}-arm64", NODE], [call.split()[-1] for call in self.calls("docker (manifest )?push")])

    def test_a_failed_question_replaces_no_minor_version(self):
        self.on("docker manifest inspect ", error("502 Bad Gateway"))
        self.assertIn(f"cannot tell whether {MINOR} exists: 502 Bad Gateway", self.push(succeeds=False))
        self.assertEqual([], self.calls(f"docker .*push.* {MINOR}"))

    def test_nothing_is_pushed_if_the_architectures_have_different_minor_versions(self):
        self.on("docker load ", loaded(MINOR, NODE), loaded(MINOR.replace("17.6", "17.7"), NODE))
        self.assertIn(f"{FILES[1]} has other images", self.push(succeeds=False))
        self.assertEqual([], self.calls("docker .*push"))
