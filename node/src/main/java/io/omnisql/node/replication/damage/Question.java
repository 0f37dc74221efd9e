package io.omnisql.node.replication.damage;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;

/** What a node that checks its copy asks a member. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Question.GetCondition.class, name = "condition"),
    @JsonSubTypes.Type(value = Question.GetSizes.class, name = "sizes"),
    @JsonSubTypes.Type(value = Question.FindPages.class, name = "pages"),
    @JsonSubTypes.Type(value = Question.Checkpoint.class, name = "checkpoint"),
    @JsonSubTypes.Type(value = Question.ReportSurplus.class, name = "outvoted"),
    @JsonSubTypes.Type(value = Question.GetSurplus.class, name = "surplus"),
    @JsonSubTypes.Type(value = Question.GetOpinion.class, name = "opinion"),
    @JsonSubTypes.Type(value = Question.GetAvailability.class, name = "availability")
})
sealed interface Question {
    /** Asks for the member's {@link Condition}. */
    record GetCondition() implements Question {}

    /** Asks for the {@link Sizes} of one part of the files. The hash of a name decides its part. */
    record GetSizes(int part, int parts) implements Question {}

    /** Asks which gaps are {@link Filled} at the member, once it has applied this many entries. */
    record FindPages(long index, List<Gap> gaps) implements Question {}

    /** Asks the member to write its changed pages, once it has applied this many entries. The answer is {@link Written}. */
    record Checkpoint(long index) implements Question {}

    /** A majority lacks these pages of the member. The answer is that of {@link GetSurplus}. */
    record ReportSurplus(List<Blocks> blocks) implements Question {}

    /** Asks for the {@link Pages} that the member knows to be its {@link Surplus}. */
    record GetSurplus() implements Question {}

    /** Asks the member to check its sizes and these blocks now, and for its {@link Opinion} of the sender's copy. */
    record GetOpinion(List<Blocks> blocks) implements Question {}

    /** Asks for the member's {@link Availability}. */
    record GetAvailability() implements Question {}

    /** Whether a member offers its copy. One that withholds it for a vote is {@link Condition#INTACT}, because its word counts there. */
    enum Availability {
        OFFERED,
        /** It provides no snapshot, and does not lead. */
        WITHHELD,
        /** It has no folder of PostgreSQL. */
        NO_DATA
    }

    /** Some ranges of blocks. */
    record Pages(List<Blocks> blocks) {}

    /** How a member's copy compares with the sender's. The {@code surplus} are pages of the sender that a majority lacks. */
    record Opinion(Kind kind, List<Blocks> surplus) {
        static final Opinion SAME = new Opinion(Kind.SAME, List.of());
        static final Opinion NO_DATA = new Opinion(Kind.NO_DATA, List.of());

        enum Kind {
            /** The member has all pages of the sender. */
            SAME,
            /** It lacks some, but the vote on them may be open. */
            LACKS_PAGES,
            /** It has no folder of PostgreSQL. */
            NO_DATA
        }
    }

    /** Whether a member could take the place of a damaged node. */
    enum Condition {
        /** Its PostgreSQL serves, and it knows of no damage. */
        INTACT,
        /** It may have an intact copy, but does not serve now or has a {@link Surplus}. */
        UNKNOWN,
        /** Its copy is damaged, or needs a rewind or a snapshot. */
        UNUSABLE
    }

    /** The bytes of each file that is not empty. */
    record Sizes(Map<String, Long> bytes) {}

    /** The gaps in which the member has pages. */
    record Filled(List<Gap> gaps) {}

    /** If the member runs the primary, the first {@code index} entries contain the new checkpoint. */
    record Written(boolean byPrimary, long index) {}
}
