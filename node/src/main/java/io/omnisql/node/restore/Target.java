package io.omnisql.node.restore;

import java.time.Instant;

/** Where a restore ends. */
sealed interface Target {
    /** The end of the archive. */
    record End() implements Target {}

    /** After the last transaction that had ended by this time. */
    record Time(Instant time) implements Target {}

    /** After so many entries of the origin's log. */
    record Index(long index) implements Target {}

    /** A restore point. */
    record Name(String name) implements Target {}
}
