package io.omnisql.session.code;

import io.omnisql.postgres.sql.CodeObject;
import io.omnisql.postgres.sql.StoredCode;
import java.util.Map;

/**
 * The stored code of a database, with what a later read needs to fetch only the changes. Immutable.
 *
 * @param digest that of the versions
 * @param objects by their id; those without code are missing
 */
record CodeSnapshot(
        String digest, CodeVersions versions, Map<Integer, CodeObject> objects, StoredCode code, long heapBytes) {
    /** That before the first read. */
    static final CodeSnapshot EMPTY = new CodeSnapshot("", CodeVersions.NONE, Map.of(), StoredCode.EMPTY, 0);

    /** That of a database with more code than the node can keep. */
    static CodeSnapshot unread(String digest) {
        return new CodeSnapshot(digest, CodeVersions.NONE, Map.of(), StoredCode.unread(), 0);
    }
}
