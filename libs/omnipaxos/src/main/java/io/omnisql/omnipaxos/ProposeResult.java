package io.omnisql.omnipaxos;

/** The immediate result of a proposal. For every accepted proposal a {@link Output.ProposalOutcome} follows. */
public sealed interface ProposeResult {
    /** The proposal was accepted for processing. Its outcome follows. */
    record Accepted() implements ProposeResult {}

    /** No leader is known. Try again after the next election. */
    record NoLeader() implements ProposeResult {}

    /** The reconfiguration does not follow the current configuration, or another one is in progress. */
    record Outdated() implements ProposeResult {}

    /** Too many proposals of this node are in flight, or too many bytes are undecided. Wait for outcomes. */
    record Overloaded() implements ProposeResult {}
}
