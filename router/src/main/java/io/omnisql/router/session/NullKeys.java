package io.omnisql.router.session;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;

/** Explains the error for a row without a shard key. PostgreSQL looks for its range before it fires triggers or checks NOT NULL. */
final class NullKeys {
    private static final Logger LOG = Logger.getLogger(NullKeys.class);

    /** The key, and whether a table without ranges would have refused the row too. The bits of tgtype: 1 ROW, 2 BEFORE, 4 INSERT. */
    private static final String KEY = """
            SELECT attname, attnotnull AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = relation AND tgtype & 7 = 7 AND tgenabled IN ('O', 'A'))
            FROM omnisql.sharded_table JOIN pg_attribute ON (attrelid, attnum) = (relation, key)
            WHERE relation = to_regclass(format('%I.%I', $1::text, $2::text))""";

    private final Catalog catalog;

    NullKeys(Catalog catalog) {
        this.catalog = catalog;
    }

    /** Returns any other ErrorResponse as it is, and also one about which no group answers. */
    Buffer explained(Buffer error) {
        Map<Character, String> fields = BackendMessage.fields(error);
        if (!fields.getOrDefault('M', "").startsWith("no partition of relation")) {
            return error;
        }
        String table = fields.getOrDefault('t', "");
        List<Row> keys = keysOf(Messages.utf8(fields.getOrDefault('s', "")), Messages.utf8(table));
        if (keys.isEmpty()) {
            return error;
        }
        if (!keys.getFirst().flag(1)) {
            return BackendMessage.error(Sql.unsupported(
                            "a row of table " + Messages.utf8(table) + " has no shard key",
                            "Give the key in the statement or by a default. A trigger cannot set it.")
                    .error());
        }
        String key = Messages.raw(keys.getFirst().text(0));
        String message =
                "null value in column \"%s\" of relation \"%s\" violates not-null constraint".formatted(key, table);
        fields.putAll(Map.of('C', "23502", 'M', message, 'c', key));
        fields.remove('D');
        return Errors.of(fields);
    }

    private List<Row> keysOf(String schema, String table) {
        try {
            return catalog.ask(system -> system.query(KEY, schema, table));
        } catch (SqlFailure e) {
            LOG.debugf("An error for a missing key stays unexplained: cause=%s", e.getMessage());
            return List.of();
        }
    }
}
