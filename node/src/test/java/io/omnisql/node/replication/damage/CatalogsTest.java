package io.omnisql.node.replication.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Which errors of the check's own sessions count as damage. Each test has a database of its own. */
class CatalogsTest {
    @AutoClose
    static TestPostgres postgres;

    @BeforeAll
    static void startPostgres() throws IOException {
        postgres = TestPostgres.start();
    }

    /** Returns the database's folder. */
    private static String create(String name, String... statements) throws IOException {
        try (PostgresSession session = postgres.session()) {
            session.execute("CREATE DATABASE " + name);
            for (String statement : statements) {
                session.execute(statement);
            }
            return session.single("SELECT 'base/' || oid FROM pg_database WHERE datname = $1", name);
        }
    }

    private static Catalogs read(String folder) throws IOException {
        return Catalogs.read(postgres.server(), folder::equals);
    }

    private static Path file(String folder, String name) {
        return postgres.server().files().data().resolve(folder).resolve(name);
    }

    @Test
    void plannerSettingsOfADatabaseDoNotHideItsCatalogs() throws IOException {
        String folder = create(
                "tuned",
                "ALTER DATABASE tuned SET geqo_threshold = 2",
                "ALTER DATABASE tuned SET cpu_tuple_cost = 1e308");

        Catalogs catalogs = read(folder);

        assertThat(catalogs.errors()).isEmpty();
        assertThat(catalogs.files()).contains(folder + "/1259");
        assertThat(catalogs.mayUse(new Blocks(folder + "/4000000000", 0, 1))).isFalse();
    }

    @Test
    void localeThatTheMachineLacksIsNoDamage() throws IOException {
        String folder = create("abroad", "UPDATE pg_database SET datcollate = 'xx_XX' WHERE datname = 'abroad'");

        Catalogs catalogs = read(folder);

        assertThat(catalogs.errors()).isEmpty();
        assertThat(catalogs.mayUse(new Blocks(folder + "/4000000000", 0, 1))).isTrue();
    }

    @Test
    void errorCountsIfItsFileIsMissingOrHasAWrongChecksum() throws IOException {
        String missing = create("missing");
        Files.delete(file(missing, "pg_filenode.map"));
        String changed = create("changed");
        byte[] mapping = Files.readAllBytes(file(changed, "pg_filenode.map"));
        var files = new DataFiles(postgres.server().files());
        assertThat(files.isInvalidMapping(changed + "/pg_filenode.map")).isFalse();
        mapping[100] ^= 1;
        Files.write(file(changed, "pg_filenode.map"), mapping);

        for (String folder : List.of(missing, changed)) {
            assertThat(read(folder).errors()).extracting(Finding::file).containsExactly(folder);
        }
    }
}
