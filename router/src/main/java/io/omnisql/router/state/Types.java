package io.omnisql.router.state;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.wire.Backend;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.logging.Logger;

/** Each server has its own object ids for the types of clients. Clients see those of group 1, whose catalogs they read. Thread-safe. */
public final class Types {
    private static final Logger LOG = Logger.getLogger(Types.class);
    private static final int FIRST_OWN = 16_384;
    private static final int TEXT = 25;
    private static final int KEPT_MAX = 10_000;

    /** The offsets of a column's fields after its name. */
    private static final int ATTRIBUTE = 4;

    private static final int TYPE = 6;
    private static final int FORMAT = 16;
    private static final int COLUMN_BYTES = 18;

    private record Key(Site from, Site to, int type, long version) {}

    private final Services services;
    private final Map<Key, Integer> known = new ConcurrentHashMap<>();

    /** Asks the servers for a type when it is first needed. */
    public Types(Services services) {
        this.services = services;
    }

    /** This site's object id for a type that a client names; 0 if it lacks the type. */
    public int forServer(Site site, int type) {
        return translate(Site.FIRST_GROUP, site, type, type);
    }

    /** The type of a parameter; 0, which lets a server infer it, if group 1 lacks it. */
    public int forClient(Site site, int type) {
        return translate(site, Site.FIRST_GROUP, type, 0);
    }

    /** Changes a RowDescription or a ParameterDescription of this site into that for the client. */
    public Buffer forClient(Site site, Buffer description) {
        if (site.equals(Site.FIRST_GROUP)) {
            return description;
        }
        if (description.getByte(0) == 't') {
            for (int at = Frames.HEADER_BYTES + Short.BYTES; at < description.length(); at += Integer.BYTES) {
                description.setInt(at, forClient(site, description.getInt(at)));
            }
            return description;
        }
        for (int at : columns(description)) {
            description.setInt(at, 0).setShort(at + ATTRIBUTE, (short) 0);
            description.setInt(at + TYPE, translate(site, Site.FIRST_GROUP, description.getInt(at + TYPE), TEXT));
        }
        return description;
    }

    static List<Integer> ofColumns(Buffer description) {
        return columns(description).stream()
                .map(at -> description.getInt(at + TYPE))
                .toList();
    }

    /** A statement's RowDescription as that of a portal. */
    public static Buffer inFormats(Buffer description, Parameters bound) {
        if (bound.wantsOnlyText()) {
            return description;
        }
        Buffer copy = description.copy();
        List<Integer> columns = columns(copy);
        for (int i = 0; i < columns.size(); i++) {
            copy.setShort(columns.get(i) + FORMAT, (short) bound.resultFormat(i));
        }
        return copy;
    }

    private static List<Integer> columns(Buffer description) {
        List<Integer> offsets = new ArrayList<>();
        for (int at = Frames.HEADER_BYTES + Short.BYTES; at < description.length(); at += COLUMN_BYTES) {
            at += Messages.text(description, at).length() + 1;
            offsets.add(at);
        }
        return offsets;
    }

    /** A type that is not committed yet, or whose group does not answer, becomes {@code otherwise}. */
    private int translate(Site from, Site to, int type, int otherwise) {
        if (Integer.compareUnsigned(type, FIRST_OWN) < 0 || from.equals(to)) {
            return type;
        }
        var key = new Key(from, to, type, services.catalog().layout().version());
        Integer found = known.get(key);
        if (found != null) {
            return found;
        }
        try {
            String name = ask(from, "SELECT $1::oid::regtype", Integer.toUnsignedString(type));
            int translated = Integer.parseUnsignedInt(ask(to, "SELECT $1::text::regtype::oid", name));
            if (known.size() >= KEPT_MAX) {
                known.clear();
            }
            // An unknown id is printed as its number.
            if (!name.equals(Integer.toUnsignedString(type))) {
                known.put(key, translated);
                return translated;
            }
        } catch (IOException | SqlFailure e) {
            LOG.debugf("A type is not translated: cause=%s", e.getMessage());
        }
        return to.equals(Site.FIRST_GROUP) ? otherwise : 0;
    }

    private String ask(Site site, String query, String value) throws IOException {
        return switch (site) {
            case Site.Group(int number) ->
                services.catalog()
                        .groups()
                        .ask(number, system -> system.row(query, value).text(0));
            case Site.Router(String database) -> {
                try (Backend system = services.engine().openSystem(database)) {
                    yield system.row(query, value).text(0);
                }
            }
        };
    }
}
