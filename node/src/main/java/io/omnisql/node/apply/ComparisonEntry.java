package io.omnisql.node.apply;

import io.omnisql.omnipaxos.Entry;

/** The log entry at whose slot all nodes compare their tables. It changes no data. */
public final class ComparisonEntry {
    /** The entry's only byte. Commands, resolutions and transaction entries begin with other values. */
    private static final byte KIND = 7;

    private ComparisonEntry() {}

    /** Returns the entry. */
    public static Entry.Command create() {
        return new Entry.Command(new byte[] {KIND});
    }

    static boolean is(Entry entry) {
        return entry instanceof Entry.Command(byte[] bytes) && bytes.length == 1 && bytes[0] == KIND;
    }
}
