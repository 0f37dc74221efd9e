package io.omnisql.node.capture;

import io.omnisql.node.changes.Table;
import java.util.ArrayList;

/** A table as a Relation message describes it. */
record Relation(Kind kind, Table table) {
    private static final String OWN_SCHEMA = "omnisql";

    /** The purpose of the table. */
    enum Kind {
        /** A client's table. Its rows are replicated. */
        REPLICATED,
        FENCES,
        DDL,
        MISSING_VALUES,
        OBJECT_IDS,
        LARGE_OBJECTS,
        /** Another of the node's own tables. */
        INTERNAL
    }

    /** Reads the rest of a Relation message, after the relation id. */
    static Relation read(MessageReader in) {
        String schema = in.name();
        String name = in.name();
        Table.Identity identity = in.int8() == 'f' ? Table.Identity.FULL : Table.Identity.KEY;
        int count = in.int16();
        var columns = new ArrayList<Table.Column>(count);
        for (int i = 0; i < count; i++) {
            boolean isKey = (in.int8() & 1) != 0;
            String column = in.name();
            in.int32(); // Type OID, which differs between nodes.
            in.int32(); // Type modifier.
            columns.add(new Table.Column(column, isKey));
        }
        return new Relation(kind(schema, name), new Table(schema, name, identity, columns));
    }

    private static Kind kind(String schema, String name) {
        if (!schema.equals(OWN_SCHEMA)) {
            return Kind.REPLICATED;
        }
        return switch (name) {
            case "fences" -> Kind.FENCES;
            case "definitions" -> Kind.DDL;
            case "missing_values" -> Kind.MISSING_VALUES;
            case "object_ids" -> Kind.OBJECT_IDS;
            case "large_object_changes" -> Kind.LARGE_OBJECTS;
            default -> Kind.INTERNAL;
        };
    }
}
