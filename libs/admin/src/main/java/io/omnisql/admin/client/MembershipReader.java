package io.omnisql.admin.client;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads the membership from a node's answer. It ignores unknown fields; a missing number or flag is 0 or false. The methods throw
 * {@link IllegalArgumentException} for a wrong value, or if a text is missing. {@link Json#bind} would delay the start of most commands.
 */
final class MembershipReader {
    private MembershipReader() {}

    static MembershipView view(JsonNode answer) {
        return new MembershipView(
                answer.hasNonNull("clusterUid") ? uuid(answer, "clusterUid") : null,
                id(answer, "memberId"),
                uuid(answer, "incarnation"),
                MembershipView.State.valueOf(text(answer, "state")),
                text(answer, "address"),
                answer.hasNonNull("configuration") ? configuration(answer) : null,
                id(answer, "leader"),
                number(answer, "acceptedIndex"),
                number(answer, "decidedIndex"),
                number(answer, "appliedIndex"),
                number(answer, "trimmedIndex"),
                flag(answer, "caughtUp"),
                number(answer, "lagEntries"),
                flag(answer, "draining"),
                flag(answer, "bootstrapped"),
                flag(answer, "configurationConfirmed"),
                text(answer, "version"));
    }

    static ClusterMembership configuration(JsonNode answer) {
        JsonNode configuration = answer.path("configuration");
        JsonNode members = configuration.path("members");
        check(members.isArray(), "members");
        return new ClusterMembership(
                number(configuration, "id"),
                number(configuration, "nextMemberId"),
                members.valueStream().map(MembershipReader::member).toList(),
                smallNumber(configuration, "prepareQuorum"),
                smallNumber(configuration, "acceptQuorum"));
    }

    private static Member member(JsonNode member) {
        return new Member(
                number(member, "memberId"),
                uuid(member, "incarnation"),
                text(member, "address"),
                smallNumber(member, "priority"));
    }

    private static UUID uuid(JsonNode object, String field) {
        return UUID.fromString(text(object, field));
    }

    private static String text(JsonNode object, String field) {
        check(object.path(field).isString(), field);
        return object.path(field).asString();
    }

    private static @Nullable Long id(JsonNode object, String field) {
        return object.hasNonNull(field) ? Long.valueOf(number(object, field)) : null;
    }

    private static long number(JsonNode object, String field) {
        JsonNode value = object.path(field);
        check(!object.hasNonNull(field) || value.isInt() || value.isLong(), field);
        return value.asLong();
    }

    private static int smallNumber(JsonNode object, String field) {
        check(!object.hasNonNull(field) || object.path(field).isInt(), field);
        return object.path(field).asInt();
    }

    private static boolean flag(JsonNode object, String field) {
        check(!object.hasNonNull(field) || object.path(field).isBoolean(), field);
        return object.path(field).asBoolean();
    }

    private static void check(boolean holds, String field) {
        if (!holds) {
            throw new IllegalArgumentException(field + " is missing or has the wrong type");
        }
    }
}
