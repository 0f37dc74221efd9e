package io.omnisql.node.restore;

import java.time.Instant;

/** Where a restore ends. */
sealed interface RestoreTarget {
    /** The end of the archive. */
    record End() implements RestoreTarget {}

    /** After the last transaction that had ended by this time. */
    record Time(Instant time) implements RestoreTarget {}

    /** After so many entries of the origin's log. */
    record Index(long index) implements RestoreTarget {}

    /** A restore point. */
    record Name(String name) implements RestoreTarget {}
}
