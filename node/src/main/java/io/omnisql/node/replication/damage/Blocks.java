package io.omnisql.node.replication.damage;

import java.util.List;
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

    private static final Pattern IN_MESSAGE =
            Pattern.compile("blocks? (\\d{1,9})(?:\\.\\.(\\d{1,9}))? of relation \"?(" + FILE + ")");

    /** The largest {@code io_combine_limit}. A client can fake a message with a longer range. */
    private static final int PER_READ_MAX = 128;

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

    /** The blocks that a message of PostgreSQL names. From 18 on, a read with several invalid pages names its whole range. */
    static Optional<Blocks> namedIn(String message) {
        Matcher named = IN_MESSAGE.matcher(message);
        if (!named.find()) {
            return Optional.empty();
        }
        int block = Integer.parseInt(named.group(1));
        int last = named.group(2) == null ? block : Integer.parseInt(named.group(2));
        int from = block % PER_FILE;
        int until = Math.min(PER_FILE, from + Math.clamp(last - block + 1L, 1, PER_READ_MAX));
        String file = named.group(3) + (block < PER_FILE ? "" : "." + block / PER_FILE);
        return hasPages(file) ? Optional.of(new Blocks(file, from, until)) : Optional.empty();
    }

    static boolean hasPages(String file) {
        return FILE.matcher(file).matches();
    }

    /** Whether the file has rows or index entries. The maps of free space and of visibility may differ between nodes. */
    static boolean isMainFork(String file) {
        return !file.contains("_") && hasPages(file);
    }

    /** Whether the file is a map of free space or of visibility. A crash may tear its pages, and PostgreSQL reads those as empty. */
    static boolean isMap(String file) {
        return file.contains("_fsm") || file.contains("_vm");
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

    /** Whether one of these ranges contains all of this one. */
    boolean isWithin(List<Blocks> ranges) {
        return ranges.stream().anyMatch(range -> range.file.equals(file) && range.from <= from && until <= range.until);
    }

    long bytes() {
        return (long) (until - from) * Page.BYTES;
    }
}
