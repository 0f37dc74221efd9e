package io.omnisql.router.session;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Row;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/** Gives errors the names that the client knows, in place of those of a range. Thread-safe. */
final class RangeNames {
    private static final Logger LOG = Logger.getLogger(RangeNames.class);
    private static final int RANGES_MAX = 1_000;
    private static final Pattern RANGE = Pattern.compile("(?:\"|table )(t\\d{1,18}_r(\\d{1,18}))(?:[_\"]|$)");

    /** A name in quotes, or at the end as in "permission denied for table". */
    private static final Pattern NAME = Pattern.compile("\"[^\"]++\"|(?<=table )\\w++$");

    /** The schema, the range, its indexes and the foreign keys to it. */
    private static final String NAMES = """
            WITH part AS (SELECT to_regclass('omnisql_ranges.' || $1)::oid AS id)
            SELECT 'omnisql_ranges', nspname FROM part JOIN pg_class c ON c.oid = pg_partition_root(id) JOIN pg_namespace n ON n.oid = relnamespace
            UNION ALL
            SELECT own.relname, root.relname FROM pg_class own JOIN pg_class root ON root.oid = pg_partition_root(own.oid)
            WHERE own.oid IN (TABLE part UNION SELECT indexrelid FROM pg_index JOIN part ON indrelid = id)
            UNION ALL
            SELECT own.conname, root.conname FROM part JOIN pg_constraint own ON own.confrelid = id JOIN pg_constraint root ON root.oid = own.conparentid""";

    private record Key(long version, String partition) {}

    private final Catalog catalog;
    private final Map<Key, Map<String, String>> known = new ConcurrentHashMap<>();

    RangeNames(Catalog catalog) {
        this.catalog = catalog;
    }

    /** Returns any other ErrorResponse as it is, and also one whose group does not answer. */
    Buffer translated(Buffer error) {
        Map<Character, String> fields = BackendMessage.fields(error);
        String message = fields.getOrDefault('M', "");
        Matcher range = RANGE.matcher(message);
        if (!range.find()) {
            return error;
        }
        try {
            Map<String, String> names = namesOf(range.group(1), Long.parseLong(range.group(2)));
            fields.replaceAll((code, text) -> "stn".indexOf(code) >= 0 ? names.getOrDefault(text, text) : text);
            fields.put('M', NAME.matcher(message).replaceAll(found -> {
                String name = found.group().replace("\"", "");
                return Matcher.quoteReplacement(found.group().replace(name, names.getOrDefault(name, name)));
            }));
            return Errors.of(fields);
        } catch (SqlFailure e) {
            LOG.debugf("An error keeps the names of its range: cause=%s", e.getMessage());
            return error;
        }
    }

    private Map<String, String> namesOf(String partition, long rangeId) {
        Layout layout = rangeId < catalog.layout().nextId() ? catalog.layout() : catalog.refresh();
        var key = new Key(layout.version(), partition);
        Map<String, String> names = known.get(key);
        if (names == null) {
            names = layout.ranges().stream()
                    .filter(range -> range.id() == rangeId)
                    .findAny()
                    .map(range -> read(partition, range))
                    .orElse(Map.of());
            if (known.size() >= RANGES_MAX) {
                known.clear();
            }
            known.put(key, names);
        }
        return names;
    }

    private Map<String, String> read(String partition, Range range) {
        Map<String, String> names = new HashMap<>();
        for (Row row : catalog.groups().ask(range.group(), system -> system.query(NAMES, partition))) {
            names.put(Messages.raw(row.text(0)), Messages.raw(row.text(1)));
        }
        return names;
    }
}
