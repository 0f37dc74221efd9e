package io.omnisql.router.catalog;

import static java.util.Objects.requireNonNull;

import io.omnisql.base.file.TextFile;
import java.io.IOException;
import java.io.InputStream;

/**
 * The SQL that routers install. The folder of a file says where it runs: {@code group}, {@code engine} for a router's own PostgreSQL, or
 * {@code common} for both. {@code code} and {@code adoption} have the SQL of those packages.
 */
public final class Scripts {
    private Scripts() {}

    /** What a group gets once. It is a stored format, so a later change of one of its objects belongs to {@link #ofRevision}. */
    public static String ofNewGroup() throws IOException {
        return read(
                "common/tables.sql",
                "common/roles.sql",
                "group/map.sql",
                "group/guards.sql",
                "group/partitions.sql",
                "group/moves.sql");
    }

    /** What a group gets again with each revision. It must also work with the routers of the last release. */
    public static String ofRevision() throws IOException {
        return read(
                "common/refusals.sql",
                "common/trigger-variables.sql",
                "group/code-blocks.sql",
                "group/ddl-checks.sql",
                "group/idempotency-keys.sql",
                "group/range-checks.sql",
                "group/reference-rows.sql",
                "group/reference-tables.sql",
                "group/guard-conditions.sql",
                "group/table-definitions.sql",
                "group/trigger-functions.sql",
                "group/change-completion.sql",
                "group/sequences.sql",
                "group/snapshots.sql",
                "group/restore-points.sql",
                "group/major-upgrade.sql",
                "group/upserts.sql");
    }

    /** What a database needs to replay the history. */
    public static String ofReplay() throws IOException {
        return read(
                "common/tables.sql",
                "common/roles.sql",
                "common/refusals.sql",
                "common/trigger-variables.sql",
                "engine/replay.sql");
    }

    /** For the router's copy of the schema, from which the databases for statements across groups derive. */
    public static String ofSchemaCopy() throws IOException {
        return ofReplay()
                + read(
                        "engine/seal.sql",
                        "engine/sequences.sql",
                        "engine/foreign-tables.sql",
                        "engine/allowed-functions.sql",
                        "engine/analysis.sql");
    }

    /** For the database of the control sessions. */
    public static String ofControl() throws IOException {
        return ofReplay() + read("engine/seal.sql", "engine/commands.sql");
    }

    /** The text of these files, one after the other. */
    public static String read(String... names) throws IOException {
        var text = new StringBuilder();
        for (String name : names) {
            try (InputStream file = Scripts.class.getResourceAsStream(name)) {
                text.append(TextFile.read(requireNonNull(file, name), name));
            }
        }
        return text.toString();
    }
}
