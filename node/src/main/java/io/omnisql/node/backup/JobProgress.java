package io.omnisql.node.backup;

/** Receives how far a base backup or a verification has come. It does not block. */
@FunctionalInterface
public interface JobProgress {
    /** The phase is a word or two for people. {@code totalBytes} is 0 if it is unknown. */
    void report(String phase, long doneBytes, long totalBytes);
}
