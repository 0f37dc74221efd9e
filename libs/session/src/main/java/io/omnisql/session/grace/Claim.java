package io.omnisql.session.grace;

/**
 * What a session knows of the backend that it has lost. An index is a number of decided log entries.
 *
 * @param term the id of that backend's term
 * @param aliveIndex the backend still had its locks when the log had this index
 * @param heardIndex the client has got the notifications of all commits up to this index
 */
public record Claim(long term, int processId, long aliveIndex, long heardIndex) {
    /** The index for the end of the term. A session without channels has heard everything. */
    public static final long END = Long.MAX_VALUE;
}
