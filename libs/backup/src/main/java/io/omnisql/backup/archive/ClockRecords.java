package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreException;
import java.io.IOException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The records of how wrong the clocks of the leaders were. An archive has none while the clocks agree. Each is an empty object whose
 * name has the values, so that one listing reads them all. Thread-safe.
 */
public final class ClockRecords {
    private static final Pattern NAME =
            Pattern.compile("([0-7][0-9A-F]{7})\\.(\\d{1,18})\\.([0-7][0-9A-F]{15})\\.(-?\\d{1,15})\\.(-?\\d{1,15})");

    private final ObjectStore store;
    private final String folder;

    /**
     * The WAL after {@code from} was written with this offset, until the end of the timeline, which only one machine writes.
     *
     * @param number of two entries of a timeline, that with the higher number counts from its position on
     */
    public record Entry(int timeline, long number, WalPosition from, ClockOffset offset) {}

    ClockRecords(ObjectStore store, String root) {
        this.store = store;
        this.folder = root + "clocks/";
    }

    /** All entries, by timeline and number. */
    public List<Entry> list() throws IOException {
        return store.list(folder).stream()
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name -> new Entry(
                        HexFormat.fromHexDigits(name.group(1)),
                        Long.parseLong(name.group(2)),
                        new WalPosition(HexFormat.fromHexDigitsToLong(name.group(3))),
                        new ClockOffset(Long.parseLong(name.group(4)), Long.parseLong(name.group(5)))))
                .sorted(Comparator.comparingInt(Entry::timeline).thenComparingLong(Entry::number))
                .toList();
    }

    /** Stores an entry. A call may be repeated. */
    public void put(Entry entry) throws IOException {
        try {
            store.put(keyOf(entry), new byte[0]);
        } catch (StoreException e) { // A locked bucket replaces nothing.
            if (!e.isDenied() || store.storedAt(keyOf(entry)).isEmpty()) {
                throw e;
            }
        }
    }

    private String keyOf(Entry entry) {
        return folder
                + String.format(
                        Locale.ROOT,
                        "%08X.%08d.%016X.%d.%d",
                        entry.timeline,
                        entry.number,
                        entry.from.bytes(),
                        entry.offset.minMillis(),
                        entry.offset.maxMillis());
    }

    /** Deletes the entries that a later one replaces for all WAL from this position on, unless a lock protects them. */
    void prune(WalPosition first) throws IOException {
        List<String> replaced = list().reversed().stream()
                .dropWhile(entry -> entry.from.compareTo(first) > 0)
                .skip(1)
                .map(this::keyOf)
                .toList();
        boolean _ = new Deletions(store).tryDelete(replaced);
    }
}
