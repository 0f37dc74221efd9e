package io.omnisql.node.upgrade;

/** What a member says about a rollback; {@link MemberStates} counts the votes. Only {@link #NONE} can become {@link #BACK}. The names are stored. */
enum Vote {
    NONE,
    /** It has accepted no write in the new log, and stays stopped until the outcome is known. */
    BACK,
    /** It was forced back without a quorum. That binds no other member, because they may have taken writes since. */
    ALONE,
    /** It may have accepted a write. */
    KEEP,
    /** An administrator wants the old data deleted. */
    FINISH,
    /** A write is decided in the new log. */
    WRITTEN
}
