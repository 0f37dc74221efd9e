"""A real Kubernetes API server on loopback, from the programs that the operator's tests use too."""

import contextlib
import json
import os
import secrets
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Iterator
from pathlib import Path

START_TIMEOUT_SECONDS = 300


@contextlib.contextmanager
def api_server() -> Iterator[dict[str, str]]:
    """Runs the server, and yields the environment in which kubectl uses it. Skips the test if KUBE_API_TEST_DIR has no programs."""
    installed = os.environ.get("KUBE_API_TEST_DIR")
    programs = max(Path(installed).glob("k8s/*"), default=None) if installed else None
    if programs is None:
        print("SKIPPED: gcp/deploy.sh with an API server: KUBE_API_TEST_DIR is not set (see docs/design/testing.md)", file=sys.stderr)
        raise unittest.SkipTest("no API server")

    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        environment = os.environ | {"PATH": f"{programs}:{os.environ['PATH']}", "KUBECONFIG": f"{folder}/kubeconfig", "KUBECACHEDIR": f"{folder}/cache"}
        client_port, peer_port, port = _free_ports(3)
        etcd = f"http://127.0.0.1:{client_port}"
        _write_credentials(folder, port)
        log = stack.enter_context((folder / "log").open("w"))
        for command in (
            ["etcd", "--data-dir=etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}", f"--listen-peer-urls=http://127.0.0.1:{peer_port}"],
            ["kube-apiserver", f"--etcd-servers={etcd}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", f"--secure-port={port}"]
            + ["--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24", "--cert-dir=.", "--token-auth-file=tokens"]
            + ["--service-account-issuer=test", "--service-account-key-file=key", "--service-account-signing-key-file=key"],
        ):
            process = stack.enter_context(subprocess.Popen(command, cwd=folder, env=environment, stdout=log, stderr=log))
            stack.callback(process.kill)

        deadline = time.monotonic() + START_TIMEOUT_SECONDS
        while subprocess.run(["kubectl", "get", "--raw=/readyz", "--request-timeout=10s"], env=environment, capture_output=True, check=False).returncode:
            if process.poll() is not None or time.monotonic() > deadline:
                raise AssertionError(f"the API server has not started:\n{(folder / 'log').read_text()[-5000:]}")
            time.sleep(1)
        yield environment


def _free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def _write_credentials(folder: Path, port: int) -> None:
    token = secrets.token_hex()
    (folder / "tokens").write_text(f"{token},test,test,system:masters\n")
    subprocess.run(["openssl", "ecparam", "-genkey", "-noout", "-name", "prime256v1", "-out", folder / "key"], check=True)
    kubeconfig = {
        "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{port}", "certificate-authority": "apiserver.crt"}}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "current-context": "test",
    }
    (folder / "kubeconfig").write_text(json.dumps(kubeconfig))
