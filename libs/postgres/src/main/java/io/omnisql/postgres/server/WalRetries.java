package io.omnisql.postgres.server;

/**
 * What PostgreSQL's log tells about a standby's attempts to get WAL. The numbers only grow.
 *
 * @param count how often the replay has found no usable WAL, neither in its files nor in the stream
 * @param receiverFailures how often the WAL receiver has ended with an error of its own
 */
public record WalRetries(long count, long receiverFailures) {
    static final WalRetries NONE = new WalRetries(0, 0);

    /** The replay ends its receiver with this SQLSTATE before each retry. */
    private static final String TERMINATED = "57P01";

    /** The numbers after this message, which begins with its severity, of a process of this type. */
    WalRetries after(String process, String state, String message) {
        if (process.equals("startup") && message.startsWith("LOG:  waiting for WAL to become available")) {
            return new WalRetries(count + 1, receiverFailures);
        }
        boolean hasFailed = process.equals("walreceiver") && message.startsWith("FATAL") && !state.equals(TERMINATED);
        return hasFailed ? new WalRetries(count, receiverFailures + 1) : this;
    }
}
