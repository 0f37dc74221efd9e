package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OldRelease;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.PsqlPod;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster of the last release with the old engine is upgraded by a new operator and new images. */
@Tag("long")
class MigrationIT {
    private static final String CONTENTS = "SELECT count(*), md5(string_agg(visit::text, ',' ORDER BY id)) FROM visit";

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void upgradeKeepsAllRowsAlthoughOneFollowerIsBehind() throws Exception {
        try (OldRelease release = KUBERNETES.installOldOperator();
                Installation cluster = release.install()) {
            try {
                upgradeTheOperator(release, cluster);
                changeTheImages(cluster);
            } catch (RuntimeException | AssertionError e) {
                System.err.println(cluster.description());
                throw e;
            }
        }
    }

    private static void upgradeTheOperator(OldRelease release, Installation cluster) throws IOException {
        // given
        cluster.awaitReady();
        cluster.psql().query("""
                CREATE TABLE visit (id serial PRIMARY KEY, at timestamptz DEFAULT now(), token uuid DEFAULT gen_random_uuid())""");
        insert(cluster.psql(), 100);
        var pods = cluster.nodes().uids();

        // when
        release.upgradeOperator();
        cluster.resource().change("schemas: [{name: sales}]");
        cluster.resource().awaitCondition("SchemasReady", "status", "True");
        cluster.awaitReady();

        // then
        assertThat(cluster.nodes().uids()).as("the old nodes keep running").isEqualTo(pods);
    }

    private static void changeTheImages(Installation cluster) throws IOException {
        // given
        PsqlPod psql = cluster.psql();
        psql.run(
                "psql",
                "-v",
                "ON_ERROR_STOP=1",
                "-c",
                "BEGIN",
                "-c",
                "INSERT INTO visit DEFAULT VALUES",
                "-c",
                "PREPARE TRANSACTION 'open'");
        var members = cluster.resource().members();

        // when
        cluster.resource().change("images: null");
        cluster.resource().awaitMessage("Migrated", "open prepared transactions: 1");
        insert(psql, 50); // The follower that has the new image already misses these rows.
        String contents = psql.queryWith(CONTENTS, "PGOPTIONS=-c omnisql.read_level=linearizable");
        psql.query("ROLLBACK PREPARED 'open'");
        cluster.resource().awaitEvent("Drain");
        KUBERNETES.killOperator();
        cluster.awaitReady();

        // then
        assertThat(contents).startsWith("150|");
        assertThat(cluster.resource().members()).isEqualTo(members);
        for (String pod : cluster.pods()) {
            assertThat(cluster.nodes().psqlInPostgresContainer(pod).query(CONTENTS))
                    .as("at %s", pod)
                    .isEqualTo(contents);
        }
        insert(psql, 1);
        assertThat(psql.query("SELECT to_regprocedure('omnisql.now()') IS NULL, count(*) FROM visit"))
                .isEqualTo("t|151");
    }

    private static void insert(PsqlPod psql, int rows) {
        psql.query("INSERT INTO visit SELECT FROM generate_series(1, %d)".formatted(rows));
    }
}
