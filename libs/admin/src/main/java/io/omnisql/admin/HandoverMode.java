package io.omnisql.admin;

/** What a handover waits for. */
public enum HandoverMode {
    /** For a checkpoint, and for transactions that could not continue at the next primary. */
    PATIENT,
    /** For a checkpoint. Such transactions get only a moment. */
    FORCED,
    /** Not even for a checkpoint. */
    IMMEDIATE;

    /** The one that an administrator asks for. */
    public static HandoverMode of(LeadershipRequest request) {
        return Boolean.TRUE.equals(request.immediate())
                ? IMMEDIATE
                : Boolean.TRUE.equals(request.force()) ? FORCED : PATIENT;
    }
}
