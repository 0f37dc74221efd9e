package io.omnisql.node.upgrade;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.omnisql.admin.Member;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A discovery request about upgrades, so that it also reaches nodes that are stopped or run another version. */
@JsonPropertyOrder("majorUpgrade")
record Question(Kind majorUpgrade, @Nullable Attempt attempt) {
    static final Question STATE = new Question(Kind.STATE, null);

    /** What the receiver does besides answering. */
    enum Kind {
        STATE,
        /** It begins its checks for the attempt, unless it has. */
        CHECK,
        /** It joins the attempt, unless it is in another one. */
        JOIN
    }

    /**
     * The answer of a node.
     *
     * @param installation what it runs
     * @param state null if it has taken part in no attempt
     * @param problems what the requested checks have found; null until they have ended
     */
    record Answer(
            UUID incarnation,
            Installation installation,
            @Nullable MemberState state,
            @Nullable List<String> problems) {}

    static boolean isOne(byte[] request) {
        return new String(request, StandardCharsets.UTF_8).startsWith("{\"majorUpgrade\"");
    }

    /** Empty if the member does not answer, or has lost its data folder. */
    Optional<Answer> ask(Member member, Effects effects) {
        return effects.ask(member, this).filter(answer -> answer.incarnation.equals(member.incarnation()));
    }
}
