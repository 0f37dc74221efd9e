package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.SqlSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A new cluster copies a database of a plain PostgreSQL. */
@Tag("long")
class ImportIT {
    private static final String CLUSTER = """
            apiVersion: omnisql.io/v1alpha1
            kind: OmniSqlCluster
            metadata: {name: orders}
            spec: {replicas: 1, storage: {size: 2Gi}, bootstrap: {fromImport: {sourceSecretName: source}}}
            """;

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void clusterIsReadyWhenItHasTheDataWithOwnersAndPrivileges() throws Exception {
        try (Installation cluster = KUBERNETES.install(CLUSTER)) {
            // given
            cluster.publisher().query("""
                    CREATE TABLE sale (id serial PRIMARY KEY);
                    INSERT INTO sale SELECT FROM generate_series(1, 100);
                    CREATE ROLE clerk;
                    CREATE ROLE app;
                    ALTER TABLE sale OWNER TO clerk;
                    GRANT ALL ON sale, sale_id_seq TO app;
                    ALTER ROLE postgres PASSWORD 'secret'""");
            cluster.secret("source", "uri", "postgresql://postgres:wrong@publisher/postgres");
            cluster.resource().awaitMessage("Ready", "password authentication failed");

            // when
            cluster.secret("source", "uri", "postgresql://postgres:secret@publisher/postgres");
            cluster.deleteImportJob();
            cluster.awaitReady(1);

            // then
            try (SqlSession session = cluster.connect("orders-0")) {
                assertThat(session.query("SELECT sum(id) FROM sale")).containsExactly("5050");
                assertThat(session.query("INSERT INTO sale DEFAULT VALUES RETURNING id"))
                        .containsExactly("101");
                assertThat(session.query("SELECT tableowner FROM pg_tables WHERE tablename = 'sale'"))
                        .containsExactly("clerk");
            }
        }
    }
}
