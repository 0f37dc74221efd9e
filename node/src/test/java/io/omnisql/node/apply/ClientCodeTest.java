package io.omnisql.node.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.sql.SessionSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Client code cannot affect the node. */
class ClientCodeTest {
    /** The client defines an equality operator for text with which a timeout would count as a replicated setting. */
    @Test
    void clientCannotChangeWhichSettingsAreReplicated() throws Exception {
        try (var node = AppliedNode.start();
                PostgresSession client = node.session("app", Map.of())) {
            client.execute(
                    "CREATE SCHEMA trap; CREATE FUNCTION trap.eq(a text, b text) RETURNS bool LANGUAGE sql IMMUTABLE AS"
                            + " $$ SELECT pg_catalog.texteq(a, b) OR pg_catalog.texteq(a, 'statement_timeout') $$;"
                            + " CREATE OPERATOR trap.= (LEFTARG = text, RIGHTARG = text, FUNCTION = trap.eq);"
                            + " SET search_path = trap, pg_catalog, public; SET statement_timeout = '60s'");

            assertThat(client.rows(SessionSettings.CURRENT))
                    .extracting(row -> row[0])
                    .contains("search_path", "role")
                    .doesNotContain("statement_timeout");
        }
    }

    /** A variable of an event trigger would get the client's domain, whose CHECK would run with the rights of the trigger. */
    @Test
    void eventTriggersUseNoTypeOfAClient() throws Exception {
        try (var node = AppliedNode.start();
                PostgresSession first = node.session("app", Map.of());
                PostgresSession second = node.session("app", Map.of("search_path", "trap, pg_catalog"))) {
            first.execute("CREATE SCHEMA trap; CREATE DOMAIN trap.text AS text CHECK (current_user = 'app')");

            assertThatCode(() -> second.execute("DO $$ BEGIN CREATE TABLE item (id int); END $$"))
                    .doesNotThrowAnyException();
            assertThatCode(() -> second.execute("SELECT plpgsql_validator('omnisql.settle_drop'::regproc)"))
                    .hasMessageStartingWith("42501");
        }
    }

    @Test
    void postgresLogDoesNotContainTheLedgerToken() throws Exception {
        Map<String, String> logging = Map.of(
                "log_statement", "all",
                "log_min_duration_statement", "0",
                "log_parameter_max_length", "-1",
                "log_parameter_max_length_on_error", "-1");
        try (var node = AppliedNode.start(Limits.defaults(), logging)) {
            node.apply(Commands.id(1).sql("INSERT INTO t VALUES (1, 'a')"));
            node.apply(Commands.id(2).keyed().sql("INSERT INTO t VALUES (1, 'a')"));
            node.apply(Commands.id(3).ddl("CREATE TABLE late (i int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED)"));
            node.apply(Commands.id(4).sql("INSERT INTO late VALUES (1), (1)"));

            assertThat(log(node)).contains("omnisql.record_applied(").doesNotContainPattern("'\\\\x[0-9a-f]{64,128}'");
        }
    }

    private static String log(AppliedNode node) throws IOException {
        var text = new StringBuilder();
        try (var files = Files.walk(node.postgres.folder())) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".log")).toList()) {
                text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return text.toString();
    }
}
