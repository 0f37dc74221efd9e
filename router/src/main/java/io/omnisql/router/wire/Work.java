package io.omnisql.router.wire;

import java.io.IOException;

/** Something that uses connections, such as running a statement and passing its answer on. */
@FunctionalInterface
public interface Work {
    /** Throws if it fails. */
    void run() throws IOException;
}
