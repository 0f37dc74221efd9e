package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.AgeKey;
import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.Load;
import io.omnisql.e2e.support.Minio;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.PsqlPod;
import io.omnisql.e2e.support.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A disaster: under load the leader is killed, a wrong DELETE runs, and later all volumes are lost. New clusters restore the encrypted
 * archive from an S3 server.
 */
@Tag("long")
class BackupIT {
    private static final String ROWS = "SELECT what FROM written ORDER BY what";
    private static final String CLUSTER = """
            apiVersion: omnisql.io/v1alpha1
            kind: OmniSqlCluster
            metadata: {name: %s}
            spec: {replicas: %d, storage: {size: 2Gi, retention: {whenDeleted: Delete}}, %s}
            """;

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    private final List<Installation> clusters = new ArrayList<>();

    /** The rows that the table had at a time. */
    private record Moment(String time, List<String> rows) {}

    /**
     * The writes after the DELETE.
     *
     * @param archived the rows that the cluster had reported as archived before the loss
     * @param lostAt a time right after the store has got its last object
     */
    private record Loss(List<String> archived, Set<String> tried, String lostAt) {}

    @Test
    void newClustersRestoreTheMomentBeforeAWrongDeleteAndTheEnd(@TempDir Path keys, @TempDir Path image)
            throws Exception {
        AgeKey key = AgeKey.generate(keys);
        KUBERNETES.loadMinio(image);
        String backup =
                "backup: {store: %s, verificationSchedule: 1h, encryption: {recipients: [%s], identitySecretName: age}}"
                        .formatted(Minio.STORE, key.recipient());
        try (Installation origin = KUBERNETES.install(CLUSTER.formatted("orders", 3, backup))) {
            clusters.add(origin);
            try {
                origin.secret("age", "identity", key.identity());
                Minio store = Minio.start(origin);
                awaitBackups(origin);
                Moment beforeDelete = killTheLeaderAndDelete(origin);
                Loss loss = loseEverything(origin, store);
                restoreToTheEnd(origin, loss);
                restoreTo(origin, beforeDelete);
            } catch (Exception | AssertionError e) {
                clusters.forEach(cluster -> System.err.println(cluster.description()));
                throw e;
            }
        }
    }

    private static void awaitBackups(Installation origin) {
        origin.awaitReady();
        for (String condition : List.of("Archiving", "BackedUp", "BackupVerified")) {
            origin.resource().awaitCondition(condition, "status", "True");
        }
        assertThat(origin.nodes().exec(origin.leader(), "node", "ls", "/tmp"))
                .as("a library that a killed container leaves behind would fill the folder")
                .doesNotContain("opendal");
    }

    private static Moment killTheLeaderAndDelete(Installation origin) throws Exception {
        String leader = origin.leader();
        UnderLoad.run(origin, "leader's pod killed with backups", load -> {
            assertThat(origin.backUp("on-demand"))
                    .containsEntry("phase", "Completed")
                    .containsKey("backupId");
            String killed = origin.nodes().uid(leader);
            long start = System.nanoTime();
            origin.nodes().delete(leader, Duration.ZERO);
            origin.nodes().awaitAnother(leader, killed);
            return load.readySince(start);
        });
        PsqlPod psql = origin.psql();
        var moment = new Moment(
                psql.query("SELECT to_json(clock_timestamp()) #>> '{}'"),
                psql.query(ROWS).lines().toList());
        psql.query("DELETE FROM written");
        return moment;
    }

    /**
     * Deleted pods would store their last WAL, which lost machines cannot. So the store is killed first, under load, and returns only after
     * pods and volumes are gone.
     */
    private static Loss loseEverything(Installation origin, Minio store) throws IOException {
        PsqlPod psql = origin.psql();
        psql.query("ALTER TABLE written ADD at timestamptz DEFAULT clock_timestamp()");
        Load load = psql.load(1);
        load.awaitProgress(20);
        List<String> archived = psql.query(ROWS).lines().toList();
        origin.awaitArchived();
        store.kill();
        String lostAt = psql.query("SELECT clock_timestamp()");

        load.awaitProgress(5);
        Load.Outcome outcome = load.end();
        origin.resource().awaitCondition("Archiving", "reason", "StoreUnreachable");
        origin.resource().delete();
        origin.nodes().awaitNone();
        origin.volumes().awaitCount(0);
        store.resume();
        return new Loss(archived, outcome.tried(), lostAt);
    }

    private Installation restore(Installation origin, String name, int replicas, String target) {
        String bootstrap =
                "bootstrap: {fromBackup: {store: %s, identitySecretName: age, %s}}".formatted(Minio.STORE, target);
        origin.apply(CLUSTER.formatted(name, replicas, bootstrap));
        clusters.add(origin.beside(name));
        return clusters.getLast();
    }

    /** The seconds that are lost depend on the load of the machine, so they are only printed. */
    private void restoreToTheEnd(Installation origin, Loss loss) throws SQLException {
        Installation restored = restore(origin, "end", 1, "backup: no-such-backup");
        restored.resource().awaitCondition("Ready", "reason", "RestoreFailed");
        restored.resource().awaitMessage("Restored", "no-such-backup");

        restored.resource().change("bootstrap: {fromBackup: {backup: on-demand}}");

        restored.awaitReady(1);
        try (SqlSession session = restored.connect("end-0")) {
            assertThat(session.query(ROWS))
                    .containsAll(loss.archived())
                    .isSubsetOf(loss.tried())
                    .doesNotHaveDuplicates();
            String lost = "SELECT round(extract(epoch FROM '%s' - max(at)), 1) FROM written".formatted(loss.lostAt());
            System.out.println("MEASURED seconds that a restore to the end lacks: "
                    + session.query(lost).getFirst());
        }
        restored.resource().delete();
    }

    private void restoreTo(Installation origin, Moment moment) throws SQLException {
        Installation restored = restore(origin, "earlier", 3, "targetTime: '%s'".formatted(moment.time()));
        restored.awaitReady(3);
        restored.resource().awaitCondition("Restored", "status", "True");
        for (String pod : restored.pods()) {
            assertThat(rows(restored, pod)).as("at %s", pod).isEqualTo(moment.rows());
        }
        firstPodDoesNotRestoreAgain(restored, moment);
    }

    private static void firstPodDoesNotRestoreAgain(Installation restored, Moment moment) throws SQLException {
        String first = restored.pods().getFirst();
        try (SqlSession session = restored.connect(first)) {
            session.execute("INSERT INTO written VALUES ('after the restore')");
        }
        String member = restored.resource().member(first);

        restored.volumes().delete(first);
        restored.nodes().delete(first, Duration.ZERO);

        restored.resource().awaitAnotherMember(first, member);
        restored.awaitReady(3);
        assertThat(rows(restored, first)).hasSize(moment.rows().size() + 1).contains("after the restore");
    }

    private static List<String> rows(Installation cluster, String pod) throws SQLException {
        try (SqlSession session = cluster.connect(pod)) {
            session.execute("SET omnisql.read_level = 'linearizable'");
            return session.query(ROWS);
        }
    }
}
