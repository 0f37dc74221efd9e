package io.omnisql.node.postgres.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.base.health.Warning;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresBinaries;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.PostgresPrograms;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs one data folder with a release before 17.12, and with the embedded binaries. */
@NeedsPostgres17
class MinorVersionCheckTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path folder;

    @FunctionalInterface
    private interface Work {
        void run(MinorVersionCheck check, PostgresSession shop) throws IOException;
    }

    private void with(PostgresBinaries binaries, Work work) throws IOException {
        var parameters = Map.of("synchronous_standby_names", "", "fsync", "off");
        var settings = new PostgresServer.Settings(folder, PostgresServer.defaultSocketFolder(folder), 10, parameters);
        try (PostgresServer server = PostgresServer.embedded(settings, binaries);
                Closeable _ = server::kill) {
            boolean isNew = !server.files().exists();
            if (isNew) {
                server.initialise();
            }
            server.startPrimary();
            server.awaitSessions(TIMEOUT);
            if (isNew) {
                server.queries().execute("CREATE DATABASE shop");
            }
            try (PostgresSession shop = server.session("shop", TIMEOUT)) {
                work.run(new MinorVersionCheck(server), shop);
            }
        }
    }

    @Test
    void olderReleaseIsRefusedOnlyWhileADatabaseHasATypeOfTheNewerOne() throws IOException {
        var older = new PostgresBinaries(Path.of(PostgresPrograms.beforeTypeVersions()), PostgresPrograms.VERSION);
        PostgresBinaries newer = PostgresPrograms.binaries();
        with(older, (_, shop) -> shop.execute("CREATE TABLE public.invoice (id int)"));
        with(
                newer,
                (_, shop) ->
                        shop.execute("INSERT INTO public.invoice VALUES (1); CREATE TEMPORARY TABLE cart (id int)"));
        with(older, (check, _) -> check.require());

        with(newer, (check, shop) -> {
            shop.execute("CREATE TYPE public.price AS (amount numeric, currency text)");
            check.require();
        });

        with(older, (check, shop) -> {
            assertThatThrownBy(check::require).hasMessageContaining("Install 17.12 or newer");
            assertThat(check.warnings()).extracting(Warning::kind).containsExactly("minor_version");

            shop.execute("DROP TYPE public.price");
            check.require();
            assertThat(check.objection()).isEmpty();
        });
    }
}
