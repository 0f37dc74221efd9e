package io.omnisql.node.session.leader;

import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jboss.logging.Logger;

/**
 * Takes the new primary's ANALYZE out of a database that a client drops. With FORCE, PostgreSQL neither waits for a superuser's session
 * nor lets an ordinary role end it.
 */
final class DroppedDatabase {
    private static final Logger LOG = Logger.getLogger(DroppedDatabase.class);

    private static final String END_ANALYSIS = """
            SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity JOIN pg_roles r ON r.oid = usesysid
             WHERE rolsuper AND application_name = ? AND textsend(datname::text) = ?""";

    private DroppedDatabase() {}

    /** Completes when this DROP DATABASE may run. It never fails, because the statement then reports the obstacle itself. */
    static CompletionStage<Void> vacate(Queries queries, byte[] statement) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        queries.execute(END_ANALYSIS, Names.ANALYZE_SESSION, name(statement));
                    } catch (IOException e) {
                        LOG.debugf("Cannot end the ANALYZE of a dropped database: cause=%s", e.getMessage());
                    }
                },
                Thread::startVirtualThread);
    }

    private static byte[] name(byte[] statement) {
        var lexer = new Lexer(statement, Dialect.STANDARD);
        Lexer.Token token = lexer.next();
        while (token != Lexer.Token.END && !lexer.value().equals("database")) {
            token = lexer.next();
        }
        String first = nextValue(lexer);
        String name = first.equals("if") && nextValue(lexer).equals("exists") ? nextValue(lexer) : first;
        return name.replace("\"\"", "\"").getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String nextValue(Lexer lexer) {
        return lexer.next() == Lexer.Token.END ? "" : lexer.value();
    }
}
