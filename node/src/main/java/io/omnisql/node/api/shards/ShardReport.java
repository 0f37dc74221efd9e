package io.omnisql.node.api.shards;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.omnisql.postgres.server.Names;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster knows about its sharded database. PostgreSQL has encoded the lists as JSON. Only group 1 has sizes and moves.
 *
 * @param group number of this cluster; null if it is no group
 * @param ranges the first 2,000, by table and key
 * @param moves the last 20, newest first
 */
public record ShardReport(
        @Nullable Integer group,
        @JsonRawValue String groups,
        @JsonRawValue String ranges,
        @JsonRawValue String moves) {
    private static final ShardReport NOT_SHARDED = new ShardReport(null, "[]", "[]", "[]");

    /** A client can create a schema of this name. Its views would run the client's code with the rights of their reader. */
    private static final String IS_GROUP = """
            SELECT EXISTS (SELECT FROM pg_namespace n JOIN pg_class ON relnamespace = n.oid AND relowner = nspowner
                           WHERE nspname = 'omnisql' AND relname = 'identity' AND pg_get_userbyid(nspowner) = '%s')
            """.formatted(Names.SUPERUSER);

    private static final String REPORT = """
            SELECT (SELECT number FROM omnisql.identity),
                   (SELECT coalesce(json_agg(g), '[]') FROM (
                      SELECT group_number AS "group", state, ranges, bytes,
                             floor(extract(epoch FROM greatest(now(), oldest_prepared) - oldest_prepared)) AS "oldestPreparedSeconds"
                      FROM omnisql.groups) g),
                   (SELECT coalesce(json_agg(r), '[]') FROM (
                      SELECT table_name AS "table", lower, upper, group_number AS "group", bytes FROM omnisql.ranges LIMIT 2000) r),
                   (SELECT coalesce(json_agg(m), '[]') FROM (
                      SELECT id, tables, lower, upper, from_group AS "fromGroup", to_groups AS "toGroups", state,
                             to_char(started_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS "startedAt",
                             round(1000 * extract(epoch FROM greatest(started_at, coalesce(ended_at, now())) - started_at)) AS "durationMillis",
                             round(1000 * extract(epoch FROM pause)) AS "pauseMillis", error
                      FROM omnisql.moves ORDER BY id DESC LIMIT 20) m)
            """;

    /** A session in the database {@code omnisql} whose names resolve only in pg_catalog. */
    @FunctionalInterface
    public interface Session<E extends Exception> {
        /** Runs a query that returns one row. */
        List<@Nullable String> row(String sql) throws E;
    }

    /** Reads the report. Any role may. Blocks. */
    public static <E extends Exception> ShardReport read(Session<E> session) throws E {
        if (!"t".equals(session.row(IS_GROUP).getFirst())) {
            return NOT_SHARDED;
        }
        List<@Nullable String> row = session.row(REPORT);
        String group = row.getFirst();
        return group == null
                ? NOT_SHARDED
                : new ShardReport(
                        Integer.valueOf(group),
                        requireNonNull(row.get(1)),
                        requireNonNull(row.get(2)),
                        requireNonNull(row.get(3)));
    }
}
