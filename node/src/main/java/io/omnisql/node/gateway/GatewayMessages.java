package io.omnisql.node.gateway;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.omnisql.admin.SessionList;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.GatewayLink;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls between a gateway and a member, in JSON. A gateway outlasts updates of the members, so both ignore unknown fields. */
final class GatewayMessages {
    static final byte[] NOTHING = {};

    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

    private GatewayMessages() {}

    /** The kinds of calls. Their codes never change. */
    enum Kind {
        /** Member to gateway: a {@link Report}. The answer is a {@link Load}. */
        REPORT(0),
        /** Gateway to member: asks for a report now. */
        REFRESH(1),
        /** Gateway to member: a {@link Search}. The answer is a {@link Found}. */
        SEARCH(2),
        /** A client's cancel key. A member passes it to its other gateways, and answers when they have handled it. */
        CANCEL(3),
        /** A query for sessions. A gateway answers with its {@link Sessions}, and a member with the list of all nodes. */
        SESSIONS(4),
        /** Gateway to member: an {@link Await}. The answer is a {@link Shown}. */
        AWAIT(5),
        /** Leader to gateway: the id of its term. The answer comes when the sessions have no claims left. */
        CLAIMS(6);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        static Kind of(byte code) throws IOException {
            return Stream.of(values())
                    .filter(kind -> kind.code == code)
                    .findFirst()
                    .orElseThrow(() -> new IOException("unknown kind of call: " + code));
        }

        CompletionStage<byte[]> send(GatewayLink link, Object request) {
            return send(link, request, ANSWER_MAX);
        }

        CompletionStage<byte[]> send(GatewayLink link, Object request, Duration timeout) {
            return link.call(code, Json.write(request), timeout);
        }
    }

    /** A place in the decided log of a cluster, from which any member can read on: what its first {@code index} entries amount to. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Bookmark(UUID cluster, long index, LogPoint point) {}

    /**
     * What a member knows. It reports after each change of the term, and otherwise twice a second.
     *
     * @param lacksLeader always true for a node without a vote, which cannot know
     * @param members host:port of all members
     * @param nowMillis the {@code now} of the cluster's time, since 1970
     * @param reachedMillis its {@code reached}
     * @param refusal why the member serves no gateway; usually null
     * @param offer what it can do for reads
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Report(
            NodeId member,
            Bookmark decided,
            long catalogVersion,
            boolean lacksLeader,
            List<String> members,
            long nowMillis,
            long reachedMillis,
            @Nullable String refusal,
            @Nullable Offer offer) {}

    /**
     * A member's PostgreSQL as a server for reads.
     *
     * @param standby the run of its standby; null if it has none
     * @param shown counts only for a standby
     * @param takesReads false while the member is draining or has a problem, and for a node without a vote
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Offer(@Nullable UUID standby, Shown shown, boolean takesReads) {}

    /**
     * Waits until a server shows an index. Fails if the member does not run that server.
     *
     * @param term that of the primary, if {@code standby} is null
     * @param confirms whether the server must also show all writes that were acknowledged before the call
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Await(long term, @Nullable UUID standby, boolean confirms, long index) {
        static final Duration CONFIRMATION_MAX = Duration.ofSeconds(2);
        static final Duration INDEX_MAX = Duration.ofMillis(500);

        /** A call may take this many times as long as the member waits. */
        static final int CALL_FACTOR = 3;

        Duration waitMax() {
            return confirms ? CONFIRMATION_MAX : INDEX_MAX;
        }

        Duration callMax() {
            return waitMax().multipliedBy(CALL_FACTOR);
        }
    }

    /** A server shows the entries before this index, and had this version of the catalog afterwards. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Shown(long index, long catalogVersion) {}

    /** What a gateway says about itself. Its id is random, and lasts until it stops. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Load(UUID gateway, String name, int sqlConnections) {}

    /** The sessions of a gateway's clients, in the form in which members list theirs. */
    record Sessions(List<SessionList.Session> sessions, List<String> neighbours) {}

    /** Asks for the outcomes of watched writes that were sent to the bookmark's term after the bookmark was decided. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Search(Bookmark from, List<String> ids) {}

    /** The writes whose outcomes the member's log shows. It says nothing about the others. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Found(List<Commit> committed, List<String> rolledBack) {
        static final Found NONE = new Found(List.of(), List.of());
    }

    /** A committed write, with its result in Base64. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Commit(String id, String result, long index) {}
}
