package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.server.PgUpgrade;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The steps before and after pg_upgrade in all databases of a running server. Each may be repeated.
 *
 * @param statementMax bounds each statement, also the rebuild of an index
 * @param keepsLexemes whether the administrator accepts old values in the columns that the upgrade cannot compute again
 */
public record Schemas(PostgresServer server, Duration statementMax, boolean keepsLexemes) {
    private static final int WARNINGS_MAX = 200;

    @FunctionalInterface
    private interface Step<T> {
        List<T> run(Queries database) throws IOException;
    }

    /** Why the upgrade must be refused. Changes nothing. */
    public List<String> obstacles() throws IOException {
        List<String> all = new ArrayList<>(findings(ShardedGroup::obstacles));
        all.addAll(findings(ClientCode::obstacles));
        if (!keepsLexemes) {
            all.addAll(findings(TextColumns::obstacles));
        }
        return all;
    }

    /** The columns that the upgrade cannot compute again, those that it can, and the indexes that it will rebuild. Changes nothing. */
    public List<String> forecast() throws IOException {
        List<String> all = new ArrayList<>(findings(TextColumns::warnings));
        all.addAll(findings(database -> TextColumns.computable(database).stream()
                .map(column -> "the column " + column.name() + " (" + Math.ceilDiv(column.bytes(), 1 << 20)
                        + " MiB with its table) is computed again while clients are disconnected")
                .toList()));
        all.addAll(findings(database -> TextIndexes.affected(database).stream()
                .map(index -> "the index " + index.name() + " (" + Math.ceilDiv(index.bytes(), 1 << 20)
                        + " MiB) is rebuilt while clients are disconnected")
                .toList()));
        return bounded(all);
    }

    /** The size of those indexes and tables. */
    public long rebuiltBytes() throws IOException {
        long indexes = inAll(TextIndexes::affected).stream()
                .mapToLong(TextIndexes.Index::bytes)
                .sum();
        long tables = inAll(TextColumns::computable).stream()
                .mapToLong(TextColumns.Generated::bytes)
                .sum();
        return indexes + tables;
    }

    /** Prepares the old data, which no client may use any more. Returns what {@link #complete} needs. Throws if there is an obstacle. */
    public List<ExtensionOwner> prepare() throws IOException {
        List<String> obstacles = obstacles();
        if (!obstacles.isEmpty()) {
            throw new IOException(obstacles.getFirst());
        }
        return inAll(database -> {
            ShardedGroup.prepare(database);
            ClientCode.block(database);
            return ExtensionOwner.all(database);
        });
    }

    /** Converts the prepared data, after their server has shut down. */
    public static void link(PgUpgrade upgrade) throws IOException {
        try {
            upgrade.link();
        } catch (IOException e) {
            throw String.valueOf(e.getMessage()).contains(ClientCode.MARK)
                    ? new IOException(
                            "pg_upgrade was kept from calling a function of an ordinary role as superuser."
                                    + " Drop the object that calls it until after the upgrade. " + e.getMessage(),
                            e)
                    : e;
        }
    }

    /** Completes the new data, before a client can use them. Returns what is left to a person. */
    public List<String> complete(List<ExtensionOwner> owners) throws IOException {
        List<String> warnings = new ArrayList<>();
        for (ExtensionOwner owner : owners) {
            try (JdbcSession session = server.queries().open(owner.database(), statementMax)) {
                owner.restore(session, server.files().data());
            } catch (PostgresError e) {
                warnings.add("database " + owner.database() + ": the extension " + owner.extension()
                        + " no longer belongs to " + owner.role() + ", so update or drop it with the admin API. Cause: "
                        + e.error().message());
            }
        }
        warnings.addAll(findings(database -> {
            ClientCode.unblock(database);
            ShardedGroup.complete(database);
            TextPartitions.verify(database);
            TextIndexes.rebuild(database);
            return TextColumns.recompute(database, keepsLexemes);
        }));
        warnings.addAll(findings(TextColumns::warnings));
        return bounded(warnings);
    }

    private List<String> findings(Step<String> step) throws IOException {
        return inAll(database -> {
            String name = database.single("SELECT current_database()", row -> row.getString(1));
            return step.run(database).stream()
                    .map(text -> "database " + name + ": " + text)
                    .toList();
        });
    }

    private <T> List<T> inAll(Step<T> step) throws IOException {
        List<T> results = new ArrayList<>();
        for (String database : server.queries().databases()) {
            try (JdbcSession session = server.queries().open(database, statementMax)) {
                results.addAll(step.run(session));
            }
        }
        return results;
    }

    private static List<String> bounded(List<String> warnings) {
        List<String> shown = new ArrayList<>(warnings.subList(0, Math.min(warnings.size(), WARNINGS_MAX)));
        if (warnings.size() > WARNINGS_MAX) {
            shown.add("and " + (warnings.size() - WARNINGS_MAX) + " more");
        }
        return List.copyOf(shown);
    }
}
