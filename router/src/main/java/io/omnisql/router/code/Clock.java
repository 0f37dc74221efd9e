package io.omnisql.router.code;

import java.time.Instant;

/** A server's part of a client's transaction, as the source of one value of {@code now()}. */
public sealed interface Clock {
    /** A group has one part for the whole transaction. */
    record OfGroup(int number) implements Clock {}

    /** The router's PostgreSQL has several: that of the control session, and a new one after an error, DDL or CLOSE ALL. */
    record OfRouter(Instant time) implements Clock {}
}
