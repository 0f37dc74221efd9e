package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.grace.Claim;
import io.omnisql.session.plan.Guards;
import io.omnisql.session.plan.Guards.Sequel;
import io.omnisql.session.plan.Plan;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The messages that the client's node and the leader's node add to PostgreSQL's protocol. Their type is one that PostgreSQL never sends
 * and that the node refuses from clients.
 */
public sealed interface Control {
    /** The type of all control messages. The first byte of the body tells which one it is. */
    char TYPE = '#';

    /** Client's node to leader's node, first message: opens a session in this term with this StartupMessage. */
    record Open(long term, Buffer startup) implements Control {}

    /** Client's node to leader's node, only message: cancels the statement of a PostgreSQL backend. */
    record CancelBackend(long term, CancelKey key) implements Control {}

    /**
     * Client's node to leader's node, only message. It comes back when the primary of this term shows all decided commits, or has ended.
     * Release 0.2.0 only closes the connection.
     */
    record ConfirmCommits(long term) implements Control {}

    /** Gateway to member, first message: opens a session at this run of its standby. */
    record OpenAtStandby(UUID run, Buffer startup) implements Control {}

    /** Gateway to member, only message: cancels the statement of a backend at this run of its standby. */
    record CancelAtStandby(UUID run, CancelKey key) implements Control {}

    /**
     * Member to gateway, before each ReadyForQuery of its standby.
     *
     * @param decidedIndex covers all that the request has read
     * @param catalogVersion that of the standby after the request
     */
    record Replayed(long decidedIndex, long catalogVersion) implements Control {}

    /** Any node to the client's node, only message: passes on a client's CancelRequest. */
    record CancelSession(CancelKey key) implements Control {}

    /**
     * Client's node to leader's node, before a client's request or a later part of it. Release 0.2.0 ignores {@link Guards#mayBeStale} and the sequel.
     *
     * @param timeout how long the request may wait for a majority
     * @param watch what the request's transaction logs; null for nothing
     */
    record Start(Guards guards, Duration timeout, @Nullable Watch watch) implements Control {
        /** For a request with this plan. */
        public static Start of(Plan.Run plan, @Nullable Watch watch) {
            return new Start(plan.guards(), plan.settings().timeout(), watch);
        }

        /** For statements of the node, which need neither a wait before them nor a barrier after them. */
        public static Start plain(boolean needsMajority, Duration timeout) {
            return new Start(Guards.plain(needsMajority), timeout, null);
        }

        /** The same for a second run of the request, without the id of the first one. */
        public Start unwatched() {
            return new Start(guards, timeout, null);
        }
    }

    /** The id that a transaction logs, so that the client's node finds its outcome. */
    record Watch(Kind kind, String id) {
        /** What the request is. */
        public enum Kind {
            /** A write in autocommit mode, which logs its result too. */
            WRITE,
            /**
             * Messages of the extended protocol that end with a write and a Sync, and leave a block open. It logs the id only if the block
             * has changed a row before. The block's later writes and its COMMIT may have the same id.
             */
            WRITE_IN_BLOCK,
            /** The same, but this write changes a row itself. */
            INSERT_IN_BLOCK,
            /** The COMMIT of a block, which logs nothing if it has no transaction id. */
            COMMIT,
            /** The COMMIT of a block that may have notifications. They get their transaction id only within the commit. */
            NOTIFYING_COMMIT
        }
    }

    /**
     * Leader's node to client's node, before ReadyForQuery.
     *
     * @param index an applied index that covers all that the request has written or read
     * @param catalogVersion that of the primary after the request
     * @param takesClaims false for release 0.2.0, which logs no drops and knows none of the next four messages
     * @param awaitsSurvey whether {@link Surveyed} must follow
     */
    record Applied(long index, long catalogVersion, boolean takesClaims, boolean awaitsSurvey) implements Control {}

    /** Client's node to leader's node, between transactions: it knows the session's state, so a handover need not wait for it any longer. */
    record Surveyed(boolean listens) implements Control {}

    /** Leader's node to a listener's node, between requests: the notifications of all commits up to this index have preceded this message. */
    record Heard(long index) implements Control {}

    /** Client's node to leader's node: the following requests take up what the session had. The session is lost if the leader refuses that. */
    record Reclaim(Claim claim) implements Control {}

    /** Client's node to leader's node: the session has all of that again. It is lost if the grace period is over. */
    record Reclaimed() implements Control {}

    /**
     * Leader's node to client's node, last message: the session is lost.
     *
     * @param hadNoEffect whether a request that has no answer yet has certainly committed nothing
     * @param isStalled whether the reason is that the request has waited too long for a majority
     * @param answer the answer of a watched write that does not log it, in case it has committed; otherwise empty
     */
    record Lost(boolean hadNoEffect, boolean isStalled, Parting parting, Buffer answer) implements Control {}

    /** What the leader vouches for when it ends a session. */
    enum Parting {
        NOTHING,
        /** The backend has kept its locks to the end of the term. */
        KEPT,
        /** That, and it has not begun a further request. */
        KEPT_IDLE,
        /** It has kept them, and the leader has cancelled its request before any statement of that was complete. */
        KEPT_CANCELLED
    }

    /**
     * A server's node to a pool, first message: the backend has a place. Like the next two, it goes only to a pool that has sent a ticket.
     *
     * @param mayShare whether the backend may serve several clients, and its client may be without a backend
     * @param isReserved whether the place is one of those for administrators
     * @param defaults a digest of the settings of its role and database
     * @param catalogVersion that of the server before the login
     */
    record Admitted(boolean mayShare, boolean isReserved, long defaults, long catalogVersion) implements Control {}

    /** A server's node to a pool, only message: there is no place for the backend. */
    record Full() implements Control {}

    /** A server's node to a pool, between any two messages: a request of another pool has waited this long for a place. */
    record PlaceWanted(Duration waited) implements Control {}

    /** The message as bytes. */
    default Buffer encode() {
        Buffer out = Messages.begin(TYPE);
        return Messages.end(
                switch (this) {
                    case Open(long term, Buffer startup) ->
                        out.appendByte((byte) 'o').appendLong(term).appendBuffer(startup);
                    case CancelBackend(long term, CancelKey key) ->
                        key.appendTo(out.appendByte((byte) 'b').appendLong(term));
                    case ConfirmCommits(long term) -> out.appendByte((byte) 'v').appendLong(term);
                    case OpenAtStandby(UUID run, Buffer startup) ->
                        append(out.appendByte((byte) 'O'), run).appendBuffer(startup);
                    case CancelAtStandby(UUID run, CancelKey key) ->
                        key.appendTo(append(out.appendByte((byte) 'B'), run));
                    case Replayed(long index, long version) ->
                        out.appendByte((byte) 'A').appendLong(index).appendLong(version);
                    case CancelSession(CancelKey key) -> key.appendTo(out.appendByte((byte) 'c'));
                    case Start start -> append(out.appendByte((byte) 's'), start);
                    // Release 0.2.0 watches a COMMIT only if the byte after the version is there.
                    case Applied(long index, long version, boolean takesClaims, boolean awaitsSurvey) ->
                        out.appendByte((byte) 'a')
                                .appendLong(index)
                                .appendLong(version)
                                .appendByte((byte) 1)
                                .appendByte(bits(takesClaims, awaitsSurvey));
                    case Surveyed(boolean listens) -> out.appendByte((byte) 'u').appendByte(bits(listens));
                    case Heard(long index) -> out.appendByte((byte) 'h').appendLong(index);
                    case Reclaim(Claim claim) -> append(out.appendByte((byte) 'r'), claim);
                    case Reclaimed() -> out.appendByte((byte) 'R');
                    case Lost(boolean hadNoEffect, boolean isStalled, Parting parting, Buffer answer) ->
                        out.appendByte((byte) 'l')
                                .appendByte(bits(
                                        hadNoEffect,
                                        isStalled,
                                        parting != Parting.NOTHING,
                                        parting == Parting.KEPT_IDLE,
                                        parting == Parting.KEPT_CANCELLED))
                                .appendBuffer(answer);
                    case Admitted(boolean mayShare, boolean isReserved, long defaults, long version) ->
                        out.appendByte((byte) 'p')
                                .appendByte(bits(mayShare, isReserved))
                                .appendLong(defaults)
                                .appendLong(version);
                    case Full() -> out.appendByte((byte) 'f');
                    case PlaceWanted(Duration waited) ->
                        out.appendByte((byte) 'w').appendLong(waited.toMillis());
                });
    }

    /** Reads the current frame, which must be a whole control message. */
    static Control decode(Frames frame) {
        if (frame.type() != TYPE || !frame.isLast() || frame.size() == Frames.HEADER_BYTES) {
            throw new ProtocolViolation("expected a control message from the other node");
        }
        Buffer in = frame.bytes();
        int at = Frames.HEADER_BYTES + 1;
        return switch (frame.firstByte()) {
            case 'o' -> new Open(in.getLong(at), in.slice(at + Long.BYTES, in.length()));
            case 'b' -> new CancelBackend(in.getLong(at), CancelKey.at(in, at + Long.BYTES));
            case 'v' -> new ConfirmCommits(in.getLong(at));
            case 'O' -> new OpenAtStandby(run(in, at), in.slice(at + 2 * Long.BYTES, in.length()));
            case 'B' -> new CancelAtStandby(run(in, at), CancelKey.at(in, at + 2 * Long.BYTES));
            case 'A' -> new Replayed(in.getLong(at), in.getLong(at + Long.BYTES));
            case 'c' -> new CancelSession(CancelKey.at(in, at));
            case 's' -> start(in, at);
            case 'a' -> applied(in, at);
            case 'u' -> new Surveyed(bit(in, 0));
            case 'h' -> new Heard(in.getLong(at));
            case 'r' ->
                new Reclaim(new Claim(
                        in.getLong(at),
                        in.getInt(at + 3 * Long.BYTES),
                        in.getLong(at + Long.BYTES),
                        in.getLong(at + 2 * Long.BYTES)));
            case 'R' -> new Reclaimed();
            case 'l' -> new Lost(bit(in, 0), bit(in, 1), parting(in), in.getBuffer(at + 1, in.length()));
            case 'p' -> new Admitted(bit(in, 0), bit(in, 1), in.getLong(at + 1), in.getLong(at + 1 + Long.BYTES));
            case 'f' -> new Full();
            case 'w' -> new PlaceWanted(Duration.ofMillis(in.getLong(at)));
            default -> throw new ProtocolViolation("unknown control message from the other node");
        };
    }

    private static Buffer append(Buffer out, Claim claim) {
        return out.appendLong(claim.term())
                .appendLong(claim.aliveIndex())
                .appendLong(claim.heardIndex())
                .appendInt(claim.processId());
    }

    private static Parting parting(Buffer lost) {
        if (!bit(lost, 2)) {
            return Parting.NOTHING;
        }
        return bit(lost, 3) ? Parting.KEPT_IDLE : bit(lost, 4) ? Parting.KEPT_CANCELLED : Parting.KEPT;
    }

    private static Applied applied(Buffer in, int at) {
        int bitsAt = at + 2 * Long.BYTES + 1;
        int bits = bitsAt < in.length() ? in.getByte(bitsAt) : 0;
        return new Applied(in.getLong(at), in.getLong(at + Long.BYTES), (bits & 1) != 0, (bits & 2) != 0);
    }

    private static Buffer append(Buffer out, UUID run) {
        return out.appendLong(run.getMostSignificantBits()).appendLong(run.getLeastSignificantBits());
    }

    private static UUID run(Buffer in, int at) {
        return new UUID(in.getLong(at), in.getLong(at + Long.BYTES));
    }

    private static Buffer append(Buffer out, Start start) {
        Guards guards = start.guards;
        Watch watch = start.watch;
        Watch.Kind kind = watch == null ? null : watch.kind;
        boolean isInBlock = kind == Watch.Kind.WRITE_IN_BLOCK || kind == Watch.Kind.INSERT_IN_BLOCK;
        out.appendByte(bits(
                        guards.needsConfirmation(),
                        guards.needsBarrier(),
                        guards.needsMajority(),
                        !guards.usesSlots(),
                        guards.showsIds(),
                        guards.commitsAsynchronously(),
                        kind == Watch.Kind.COMMIT || isInBlock,
                        kind == Watch.Kind.NOTIFYING_COMMIT || isInBlock))
                .appendLong(start.timeout.toMillis())
                .appendString(watch == null ? "" : watch.id);
        // After the id, release 0.2.0 reads only the last byte.
        return isInBlock || guards.mayBeStale() || guards.sequel() != Sequel.COMMIT
                ? out.appendByte((byte) 0)
                        .appendByte(bits(
                                guards.mayBeStale(),
                                guards.sequel() == Sequel.NOTHING,
                                guards.sequel() == Sequel.SURVEY))
                        .appendByte(bits(kind == Watch.Kind.INSERT_IN_BLOCK))
                : out;
    }

    private static Start start(Buffer in, int at) {
        int idAt = at + 1 + Long.BYTES;
        String id = Messages.text(in, idAt);
        int furtherBitsAt = idAt + id.length() + 1;
        int further = furtherBitsAt < in.length() - 1 ? in.getByte(furtherBitsAt) : 0;
        var guards = new Guards(
                bit(in, 0),
                bit(in, 1),
                bit(in, 2),
                bit(in, 1) && !bit(in, 3),
                bit(in, 4),
                bit(in, 5),
                (further & 1) != 0,
                (further & 4) != 0 ? Sequel.SURVEY : (further & 2) != 0 ? Sequel.NOTHING : Sequel.COMMIT);
        return new Start(guards, Duration.ofMillis(in.getLong(at + 1)), watch(in, id));
    }

    private static @Nullable Watch watch(Buffer start, String id) {
        if (id.isEmpty()) {
            return null;
        }
        if (bit(start, 6) && bit(start, 7)) {
            boolean inserts = start.getByte(start.length() - 1) != 0;
            return new Watch(inserts ? Watch.Kind.INSERT_IN_BLOCK : Watch.Kind.WRITE_IN_BLOCK, id);
        }
        Watch.Kind kind =
                bit(start, 6) ? Watch.Kind.COMMIT : bit(start, 7) ? Watch.Kind.NOTIFYING_COMMIT : Watch.Kind.WRITE;
        return new Watch(kind, id);
    }

    private static byte bits(boolean... lowestFirst) {
        int bits = 0;
        for (int i = 0; i < lowestFirst.length; i++) {
            bits |= lowestFirst[i] ? 1 << i : 0;
        }
        return (byte) bits;
    }

    private static boolean bit(Buffer message, int index) {
        return (message.getByte(Frames.HEADER_BYTES + 1) & (1 << index)) != 0;
    }
}
