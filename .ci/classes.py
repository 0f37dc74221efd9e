#!/usr/bin/env python3
"""Chooses the slow test classes of one run of continuous integration. Usage: classes.py waiting|kubernetes TURN|all < CHANGED_FILES

A run has the classes of its turn, and a few that test the changed folders. `waiting` prints the Java classes that it leaves to other
runs, and `kubernetes` the classes of e2e/ that it has.
"""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
ADDED_MAX = 2

# The classes that are not named here are in every run.
JAVA_TURNS = (
    "DamageIT FastPathIT ReadersTest ClientMessagesFuzzTest",
    "MachinesIT OperatorMemoryIT RecoveryTimeTest",
    "CrashPointsIT NameConflictTest HarmfulClientsIT",
    "RejoinIT KeyedWritesIT BackupAlertsIT IdleClusterTest",
    "MembershipIT CertificatesTest UnauthenticatedClientsIT",
    "ChangeFeedIT ParametersIT SettingsIT NotificationsIT",
    "ArchiveIT RewindWithShortLogIT ConsistencyRunTest",
    "RoutingIT RouterEncryptionIT ConvergenceTest",
    "ConsistencyIT UnreachableWalSourceIT ReadinessIT",
    "PowerCutIT RestoreIT MutantsTest",
    "RangesIT MigrationIT BoundedStalenessIT",
    "LogicalReplicationIT DisasterIT EvaluationTest",
    "PartialFailureIT SingleNodeIT CommonSnapshotIT",
    "SnapshotIT MonitoringIT OperatorLeaseIT CreateAsIT",
    "AtomicCommitIT EncryptionIT ReadReplicaIT",
    "BackupIT BackupStoreIT PrivateStoreIT PartialPartitionIT",
    "StandbyIT StreamedSnapshotIT MoveInIT MajorVersionIT",
    "MajorUpgradeIT SidecarUpgradeIT AdoptionIT",
    "FeedConsumersIT ReleasedDatabaseIT SchemaChangesIT SessionStateIT",
    "ReferenceTablesIT PushdownIT HiddenCodeIT",
)
JAVA_BY_FOLDER = {
    "libs/admin/": "MembershipIT MigrationIT DisasterIT",
    "libs/certificates/": "MachinesIT",
    "libs/omnipaxos/": "PartialPartitionIT MembershipIT MutantsTest RecoveryTimeTest",
    "/cli/machine/": "MachinesIT",
    "/join/": "MachinesIT",
    "cli/": "ArchiveIT",
    "client/": "ConsistencyRunTest ConsistencyIT",
    "router/": "RoutingIT PushdownIT",
    "/operator/dependent/": "IdleClusterTest NameConflictTest",
    "/operator/plan/": "ConvergenceTest",
    "/operator/reconcile/": "ReadersTest CertificatesTest OperatorMemoryIT",
    "/runtime/settings/": "SettingsIT ParametersIT",
    "/session/": "ConsistencyIT HarmfulClientsIT UnauthenticatedClientsIT ClientMessagesFuzzTest",
    "/backup/": "BackupIT BackupStoreIT BackupAlertsIT PrivateStoreIT",
    "/restore/": "RestoreIT PrivateStoreIT StandbyIT",
    "/migration/": "MigrationIT",
    "/membership/": "MembershipIT DisasterIT ReadReplicaIT",
    "/transport/": "EncryptionIT PartialPartitionIT",
    "/tls/": "EncryptionIT RouterEncryptionIT",
    "/guard/": "LogicalReplicationIT",
    "/postgres/server/": "RejoinIT SingleNodeIT ParametersIT MajorVersionIT",
    "/replication/damage/": "DamageIT",
    "/replication/decided/": "MutantsTest",
    "/replication/engine/": "PartialFailureIT CrashPointsIT",
    "/replication/primary/": "PartialFailureIT PowerCutIT",
    "/replication/reads/": "BoundedStalenessIT",
    "/replication/role/": "CrashPointsIT RejoinIT RewindWithShortLogIT MutantsTest",
    "/replication/slots/": "ChangeFeedIT FeedConsumersIT",
    "/replication/snapshot/": "SnapshotIT StreamedSnapshotIT",
    "/upgrade/": "MajorUpgradeIT SidecarUpgradeIT",
    "/router/adoption/": "AdoptionIT",
    "/router/catalog/": "ReleasedDatabaseIT ReferenceTablesIT",
    "/router/reference/": "ReferenceTablesIT",
    "/router/change/": "RangesIT SchemaChangesIT KeyedWritesIT",
    "/router/code/": "HiddenCodeIT SessionStateIT",
    "/router/state/": "SessionStateIT",
    "/router/transaction/": "SessionStateIT CommonSnapshotIT",
    "/router/notify/": "NotificationsIT",
    "/router/commit/": "AtomicCommitIT CommonSnapshotIT",
    "images/postgres/import/": "MoveInIT",
    "e2e/debezium/": "FeedConsumersIT",
    "compose/prometheus/": "MonitoringIT",
}
KUBERNETES_BY_FOLDER = {
    "cli/": "CommandLineIT",
    "images/": "ImageIT",
    "libs/admin/": "CommandLineIT RolesIT",
    "manifests/helm/": "HelmIT",
    "/operator/api/": "EdgeCasesIT ParameterIT",
    "libs/certificates/": "CertificateIT ClientCertificateIT",
    "/operator/dependent/": "LeaderServiceIT StorageIT",
    "/operator/plan/": "ScaleIT LostVolumeIT",
    "/operator/reconcile/": "OperatorIT RolesIT",
}


def added(others: set[str], by_folder: dict[str, str], changed: list[str], turn: int) -> set[str]:
    """Those of the other classes that have changed or test a changed folder. If they are too many, they take turns.

    >>> added({"A", "B"}, {"x/": "A"}, ["README.md"], 0)
    set()
    >>> sorted(added({"A", "B", "C"}, {"x/": "A D"}, ["x/file", "y/B.java"], 0))
    ['A', 'B']
    >>> [sorted(added({"A", "B", "C"}, {"x/": "A B C"}, ["x/file"], turn)) for turn in (0, 1)]
    [['A', 'B'], ['A', 'C']]
    >>> added({"A", "B"}, {"/backup/": "A", "/operator/plan/": "B"}, ["operator/src/operator/plan/backup/C.java"], 0)
    {'B'}
    """
    affected = {Path(file).stem for file in changed}
    for folder, names in by_folder.items():
        # Some packages of the operator have the names of the node's.
        if any(folder in file and ("/operator/" in folder or not file.startswith("operator/")) for file in changed):
            affected.update(names.split())
    wanted = sorted(affected & others)
    return {wanted[(turn * ADDED_MAX + step) % len(wanted)] for step in range(ADDED_MAX) if wanted}


def waiting(changed: list[str], turn: int | None) -> set[str]:
    """The slow Java classes that do not run."""
    if turn is None:
        return set()
    others = set(" ".join(JAVA_TURNS).split()) - set(JAVA_TURNS[turn % len(JAVA_TURNS)].split())
    return others - added(others, JAVA_BY_FOLDER, changed, turn)


def kubernetes(changed: list[str], turn: int | None) -> set[str]:
    """The classes that run on Kubernetes."""
    every = {file.stem for file in (ROOT / "e2e/src/test").rglob("*IT.java")}
    if turn is None:
        return every - {name.rpartition(".")[2] for name in os.environ.get("OMNISQL_CI_PASSED", "").split(",")}
    own = set(subprocess.check_output([ROOT / "scripts/e2e-turn.sh", str(turn)], text=True).strip().split(","))
    return own | added(every - own, KUBERNETES_BY_FOLDER, [file for file in changed if not file.startswith("node/")], turn)


def main() -> None:
    match sys.argv[1:]:
        case ["waiting" | "kubernetes" as kind, turn] if turn == "all" or turn.isdecimal():
            choose = waiting if kind == "waiting" else kubernetes
            print(",".join(sorted(choose(sys.stdin.read().splitlines(), None if turn == "all" else int(turn)))))
        case _:
            sys.exit("Usage: classes.py waiting|kubernetes TURN|all < CHANGED_FILES")


if __name__ == "__main__":
    main()
