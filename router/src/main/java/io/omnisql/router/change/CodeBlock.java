package io.omnisql.router.change;

import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Finds the DDL that a DO block runs. Its conditions could differ on each server, so it runs only in group 1. The other groups and the
 * history get the statements that {@code code-blocks.sql} has noted there.
 */
public final class CodeBlock {
    private CodeBlock() {}

    /** Lets the next statement of this session's transaction run DDL, as long as it keeps these settings. */
    public static void begin(Backend first, Map<String, String> settings) throws IOException {
        first.execute(
                "SET LOCAL omnisql_shard.definitions = '[]'; SET LOCAL omnisql_shard.depth = 0; SET LOCAL omnisql_shard.noted_owners = 0; "
                        + "SET LOCAL omnisql_shard.block_settings = " + Sql.literal(Json.write(settings)));
    }

    /** Returns the DDL since {@link #begin}. Throws 0A000 if the other groups cannot repeat it. */
    public static List<String> end(Backend first) throws IOException {
        List<String> definitions =
                first.execute("""
                SET LOCAL omnisql_shard.block_settings = '';
                SELECT pg_catalog.jsonb_array_elements_text(pg_catalog.current_setting('omnisql_shard.definitions')::pg_catalog.jsonb)""").stream().map(row -> row.text(0)).toList();
        if (!definitions.stream().allMatch(CodeBlock::isOneDefinition)) {
            throw Sql.unsupported(
                    "a DO block with DDL cannot run REINDEX, or several statements in one EXECUTE",
                    "Send each as a statement of its own.");
        }
        return definitions;
    }

    private static boolean isOneDefinition(String text) {
        byte[] sql = text.getBytes(StandardCharsets.UTF_8);
        List<Statement> statements = Classifier.classify(sql, Dialect.STANDARD);
        return statements.size() == 1 && Outline.of(sql, statements.getFirst()).action() == Action.DEFINITION;
    }
}
