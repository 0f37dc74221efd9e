package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The sessions of a cluster's clients, and the nodes whose sessions are missing. Nodes exchange it, so a later release may add fields. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SessionList(List<Session> sessions, List<Gap> gaps) {
    /** Returns the roles whose sessions the current role may see, as a JSON array of the values of {@link Session#roleId}. */
    public static final String VISIBLE_ROLES = """
            SELECT pg_catalog.json_agg(oid::pg_catalog.text) FROM pg_catalog.pg_roles
            WHERE pg_catalog.pg_has_role(oid, 'USAGE') OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE')""";

    /** Refuses a missing list. */
    public SessionList {
        sessions = List.copyOf(sessions);
        gaps = List.copyOf(gaps);
    }

    /**
     * The session of one client. Times are in milliseconds since 1970, by the clock of its node.
     *
     * @param node the id of the node to which the client is connected, or {@code gateway HOST:PORT}
     * @param roleId the object id of the role, whose name can pass to another role
     * @param clientAddress null for SQL over HTTP and the console
     * @param state as in pg_stat_activity; null if it is hidden
     * @param statement the first 1,024 bytes of the client's last one, without passwords; empty before the first, null if it is hidden
     * @param primaryPid its backend at the leader, if any
     * @param standbyPid its backend at the standby of its node, if any
     * @param pinReason null unless it is pinned
     * @param pinObject the function or relation whose code has pinned it, if any
     * @param sharesBackend whether it has no backend, or its role and database let it give one up
     * @param id the role's id, a hyphen and a random number; null at a node of release 0.2.0
     * @param loginPid the process id that its client has got at the login
     * @param loginNode the node at whose PostgreSQL it still has the backend of that id, if any
     * @param lastNode the node at whose PostgreSQL its latest request runs or has run, if that is known
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Session(
            String node,
            String role,
            String roleId,
            String database,
            String application,
            @Nullable String clientAddress,
            @Nullable Integer clientPort,
            @Nullable String state,
            @Nullable String statement,
            @Nullable Long connectedMillis,
            @Nullable Long statementMillis,
            @Nullable Integer primaryPid,
            @Nullable Integer standbyPid,
            @Nullable String pinReason,
            @Nullable String pinObject,
            boolean sharesBackend,
            @Nullable String id,
            @Nullable Integer loginPid,
            @Nullable Long loginNode,
            @Nullable Long lastNode,
            @Nullable Boolean delaysHandover) {
        /** Names it for an administrator, without its statement. */
        public String description() {
            return "session %s (role %s, database %s, application \"%s\", process %s)"
                    .formatted(id, role, database, application, primaryPid);
        }

        private Session hidden() {
            return new Session(
                    node,
                    role,
                    roleId,
                    database,
                    application,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    primaryPid,
                    standbyPid,
                    pinReason,
                    null,
                    sharesBackend,
                    id,
                    loginPid,
                    loginNode,
                    lastNode,
                    delaysHandover);
        }
    }

    /** A node whose sessions are missing. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Gap(String node, String reason) {}

    /** The number of sessions of a database that are pinned for one cause. */
    public record PinCount(
            String database, String reason, @Nullable String object, int sessions) {}

    /** The list for a viewer who may see the sessions of the roles with these ids. Of the others it hides what pg_stat_activity would. */
    public SessionList visibleTo(Predicate<String> roleIds) {
        return new SessionList(
                sessions.stream()
                        .map(session -> roleIds.test(session.roleId) ? session : session.hidden())
                        .toList(),
                gaps);
    }

    /** The causes of pins, the most frequent first. */
    public List<PinCount> pins() {
        return sessions.stream()
                .filter(session -> session.pinReason != null)
                .collect(Collectors.groupingBy(
                        session -> new PinCount(
                                session.database, Objects.requireNonNull(session.pinReason), session.pinObject, 0),
                        Collectors.summingInt(_ -> 1)))
                .entrySet()
                .stream()
                .map(cause -> new PinCount(
                        cause.getKey().database, cause.getKey().reason, cause.getKey().object, cause.getValue()))
                .sorted(Comparator.comparingInt(PinCount::sessions).reversed().thenComparing(PinCount::toString))
                .toList();
    }
}
