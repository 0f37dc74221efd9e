package io.omnisql.node.api.client;

import io.omnisql.postgres.protocol.ErrorFields;
import java.util.List;

/** How a transaction ended. */
public sealed interface TransactionEnd {
    /** It has committed. There is one result for each statement. */
    record Committed(List<Result> results) implements TransactionEnd {}

    /** It had no effect. So many statements had succeeded before the error. */
    record Failed(ErrorFields error, int completed) implements TransactionEnd {}

    /** Its results did not fit into their memory and were discarded. The client cancelled it, which may have been too late. */
    record TooLarge(boolean isCommitted) implements TransactionEnd {}

    /** It may have committed, or may still do so. */
    record Unknown(String reason) implements TransactionEnd {}
}
