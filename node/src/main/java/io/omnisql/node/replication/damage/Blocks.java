package io.omnisql.node.replication.damage;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of blocks in one file of a table or an index.
 *
 * @param file relative to PostgreSQL's data, such as {@code base/5/1259}
 * @param until exclusive
 */
record Blocks(String file, int from, int until) {
    /** A relation continues in another file after 1 GiB. */
    static final int PER_FILE = 131_072;

    /** The groups are the relation's first file, the fork and the segment. Temporary tables have other names. */
    private static final Pattern FILE =
            Pattern.compile("((?:global|base/\\d{1,10})/\\d{1,10})(_fsm|_vm|_init)?(?:\\.(\\d{1,5}))?");

    private static final Pattern IN_MESSAGE = Pattern.compile("block (\\d{1,9}) of relation \"?(" + FILE + ")");

    Blocks {
        if (!hasPages(file) || from < 0 || until < from || until > PER_FILE) {
            throw new IllegalArgumentException("Not blocks of a relation: " + file + " " + from + " " + until);
        }
    }

    /** The whole blocks between two sizes of a file. */
    static Blocks between(String file, long fromBytes, long untilBytes) {
        return new Blocks(file, (int) Math.min(PER_FILE, fromBytes / Page.BYTES), (int)
                Math.min(PER_FILE, untilBytes / Page.BYTES));
    }

    /** The block that a message of PostgreSQL names. */
    static Optional<Blocks> namedIn(String message) {
        Matcher named = IN_MESSAGE.matcher(message);
        if (!named.find()) {
            return Optional.empty();
        }
        int block = Integer.parseInt(named.group(1));
        String file = named.group(2) + (block < PER_FILE ? "" : "." + block / PER_FILE);
        return hasPages(file)
                ? Optional.of(new Blocks(file, block % PER_FILE, block % PER_FILE + 1))
                : Optional.empty();
    }

    static boolean hasPages(String file) {
        return FILE.matcher(file).matches();
    }

    /** Whether the file has rows or index entries. The maps of free space and of visibility may differ between nodes. */
    static boolean isMainFork(String file) {
        return !file.contains("_") && hasPages(file);
    }

    /** The first file of the relation to which this file belongs. Any other file stands for itself. */
    static String relationOf(String file) {
        Matcher name = FILE.matcher(file);
        return name.matches() ? name.group(1) : file;
    }

    /** The number of the relation's blocks in earlier files. */
    int offset() {
        int dot = file.indexOf('.');
        return dot < 0 ? 0 : Integer.parseInt(file.substring(dot + 1)) * PER_FILE;
    }

    long bytes() {
        return (long) (until - from) * Page.BYTES;
    }
}
