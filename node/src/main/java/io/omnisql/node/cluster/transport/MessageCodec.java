package io.omnisql.node.cluster.transport;

import io.omnisql.node.log.storage.EntryCodec;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.Message.LogSync;
import io.omnisql.omnipaxos.Message.Sequence;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the messages of the replication protocol: format version, type, then the fields in order. */
final class MessageCodec {
    private static final byte VERSION = 1;

    private static final byte PREPARE_REQUEST = 1;
    private static final byte PREPARE = 2;
    private static final byte PROMISE = 3;
    private static final byte ACCEPT_SYNC = 4;
    private static final byte ACCEPT_DECIDE = 5;
    private static final byte ACCEPTED = 6;
    private static final byte NOT_ACCEPTED = 7;
    private static final byte DECIDE = 8;
    private static final byte PROBE = 9;
    private static final byte DECIDED_ENTRIES = 10;
    private static final byte FORWARDED_PROPOSAL = 11;
    private static final byte FORWARD_OUTCOME = 12;
    private static final byte HEARTBEAT_REQUEST = 13;
    private static final byte HEARTBEAT_REPLY = 14;
    private static final byte READ_INDEX_REQUEST = 15;
    private static final byte READ_INDEX_REPLY = 16;
    private static final byte CONFIRM_ROUND = 17;
    private static final byte ROUND_CONFIRMED = 18;
    private static final byte SNAPSHOT_REQUIRED = 19;
    private static final byte LATER_CONFIGURATION = 20;
    private static final byte FOLLOW_REQUEST = 21;
    private static final byte FOLLOWED_ENTRIES = 22;
    private static final byte TAKE_OVER = 23;

    // Version, type, and the fields other than entries of the longest message: two ballots and five numbers at most.
    private static final int FIXED_BYTES = 2 + 2 * 28 + 5 * Long.BYTES + 2;
    private static final int ENTRY_BYTES_MIN = 1 + Integer.BYTES;

    private MessageCodec() {}

    /** A close upper bound of the bytes that {@link #encode} writes. */
    static long encodedBytesMax(Message message) {
        long bytes = FIXED_BYTES + Integer.BYTES;
        for (Entry entry : message.entries()) {
            bytes += (long) ENTRY_BYTES_MIN + EntryCodec.content(entry).length;
        }
        return bytes;
    }

    static Buffer encode(Message message) {
        Buffer out = Buffer.buffer((int) encodedBytesMax(message)).appendByte(VERSION);
        return switch (message) {
            case Message.HeartbeatRequest(long configurationId, long round) ->
                out.appendByte(HEARTBEAT_REQUEST).appendLong(configurationId).appendLong(round);
            case Message.SnapshotRequired(long configurationId, long minimumIndex) ->
                out.appendByte(SNAPSHOT_REQUIRED).appendLong(configurationId).appendLong(minimumIndex);
            case Message.LaterConfiguration(long configurationId) ->
                out.appendByte(LATER_CONFIGURATION).appendLong(configurationId);
            case Message.FollowRequest(long configurationId, long from) ->
                out.appendByte(FOLLOW_REQUEST).appendLong(configurationId).appendLong(from);
            case Message.FollowedEntries m ->
                encode(
                        m.entries(),
                        encode(m.ballot(), out.appendByte(FOLLOWED_ENTRIES)).appendLong(m.from()));
            case Message.OfBallot m -> encodeOfBallot(m, type -> encode(m.ballot(), out.appendByte(type)));
        };
    }

    /** @param begin writes the type and the ballot */
    private static Buffer encodeOfBallot(Message.OfBallot message, Function<Byte, Buffer> begin) {
        return switch (message) {
            case Message.PrepareRequest _ -> begin.apply(PREPARE_REQUEST);
            case Message.Prepare m ->
                encode(m.acceptedRound(), begin.apply(PREPARE))
                        .appendLong(m.acceptedIndex())
                        .appendLong(m.decidedIndex());
            case Message.Promise m -> {
                Buffer out = encode(m.acceptedRound(), begin.apply(PROMISE));
                out.appendLong(m.acceptedIndex()).appendLong(m.decidedIndex()).appendByte(flag(m.sync() != null));
                yield m.sync() == null ? out : encode(m.sync(), out);
            }
            case Message.AcceptSync m ->
                encode(m.sync(), encode(m.sequence(), begin.apply(ACCEPT_SYNC)).appendLong(m.decidedIndex()));
            case Message.AcceptDecide m ->
                encode(
                        m.entries(),
                        encode(m.sequence(), begin.apply(ACCEPT_DECIDE)).appendLong(m.decidedIndex()));
            case Message.Accepted m -> begin.apply(ACCEPTED).appendLong(m.acceptedIndex());
            case Message.NotAccepted _ -> begin.apply(NOT_ACCEPTED);
            case Message.TakeOver _ -> begin.apply(TAKE_OVER);
            case Message.Decide m -> encode(m.sequence(), begin.apply(DECIDE)).appendLong(m.decidedIndex());
            case Message.Probe m -> encode(m.lastSequence(), begin.apply(PROBE)).appendLong(m.decidedIndex());
            case Message.DecidedEntries m ->
                encode(m.entries(), begin.apply(DECIDED_ENTRIES).appendLong(m.from()));
            case Message.ForwardedProposal m ->
                encode(m.entry(), begin.apply(FORWARDED_PROPOSAL).appendLong(m.proposalId()));
            case Message.ForwardOutcome m ->
                begin.apply(FORWARD_OUTCOME).appendLong(m.proposalId()).appendLong(m.slot());
            case Message.HeartbeatReply m ->
                encode(m.leader(), begin.apply(HEARTBEAT_REPLY).appendLong(m.round()))
                        .appendByte(flag(m.happy()));
            case Message.ReadIndexRequest m -> begin.apply(READ_INDEX_REQUEST).appendLong(m.readId());
            case Message.ReadIndexReply m ->
                begin.apply(READ_INDEX_REPLY).appendLong(m.readId()).appendLong(m.readIndex());
            case Message.ConfirmRound m -> begin.apply(CONFIRM_ROUND).appendLong(m.confirmation());
            case Message.RoundConfirmed m -> begin.apply(ROUND_CONFIRMED).appendLong(m.confirmation());
        };
    }

    private static byte flag(boolean value) {
        return (byte) (value ? 1 : 0);
    }

    private static Buffer encode(Ballot ballot, Buffer out) {
        return out.appendLong(ballot.configurationId())
                .appendLong(ballot.number())
                .appendInt(ballot.priority())
                .appendLong(ballot.node());
    }

    private static Buffer encode(Sequence sequence, Buffer out) {
        return out.appendLong(sequence.session()).appendLong(sequence.counter());
    }

    private static Buffer encode(LogSync sync, Buffer out) {
        return encode(sync.suffix(), out.appendLong(sync.syncIndex()));
    }

    private static Buffer encode(List<Entry> entries, Buffer out) {
        out.appendInt(entries.size());
        entries.forEach(entry -> encode(entry, out));
        return out;
    }

    /** An entry has the same type and content as in the log on disk. */
    private static Buffer encode(Entry entry, Buffer out) {
        byte[] content = EntryCodec.content(entry);
        return out.appendByte(EntryCodec.type(entry)).appendInt(content.length).appendBytes(content);
    }

    /** Throws {@link IOException} unless the bytes are exactly one message. */
    static Message decode(Buffer bytes) throws IOException {
        Cursor in = new Cursor(bytes);
        byte version = in.nextByte();
        if (version != VERSION) {
            throw new IOException("a message is of " + (version > VERSION ? "a newer" : "an earlier")
                    + " release: version=" + version);
        }
        byte type = in.nextByte();
        Message message = switch (type) {
            case HEARTBEAT_REQUEST -> new Message.HeartbeatRequest(in.nextLong(), in.nextLong());
            case SNAPSHOT_REQUIRED -> new Message.SnapshotRequired(in.nextLong(), in.nextLong());
            case LATER_CONFIGURATION -> new Message.LaterConfiguration(in.nextLong());
            case FOLLOW_REQUEST -> new Message.FollowRequest(in.nextLong(), in.nextLong());
            case FOLLOWED_ENTRIES -> new Message.FollowedEntries(ballot(in), in.nextLong(), entries(in));
            case PREPARE_REQUEST -> new Message.PrepareRequest(ballot(in));
            case PREPARE -> new Message.Prepare(ballot(in), ballot(in), in.nextLong(), in.nextLong());
            case PROMISE -> new Message.Promise(ballot(in), ballot(in), in.nextLong(), in.nextLong(), optionalSync(in));
            case ACCEPT_SYNC -> new Message.AcceptSync(ballot(in), sequence(in), in.nextLong(), sync(in));
            case ACCEPT_DECIDE -> new Message.AcceptDecide(ballot(in), sequence(in), in.nextLong(), entries(in));
            case ACCEPTED -> new Message.Accepted(ballot(in), in.nextLong());
            case NOT_ACCEPTED -> new Message.NotAccepted(ballot(in));
            case TAKE_OVER -> new Message.TakeOver(ballot(in));
            case DECIDE -> new Message.Decide(ballot(in), sequence(in), in.nextLong());
            case PROBE -> new Message.Probe(ballot(in), sequence(in), in.nextLong());
            case DECIDED_ENTRIES -> new Message.DecidedEntries(ballot(in), in.nextLong(), entries(in));
            case FORWARDED_PROPOSAL -> new Message.ForwardedProposal(ballot(in), in.nextLong(), entry(in));
            case FORWARD_OUTCOME -> new Message.ForwardOutcome(ballot(in), in.nextLong(), in.nextLong());
            case HEARTBEAT_REPLY -> {
                Ballot ballot = ballot(in);
                yield new Message.HeartbeatReply(in.nextLong(), ballot, ballot(in), in.nextBoolean());
            }
            case READ_INDEX_REQUEST -> new Message.ReadIndexRequest(ballot(in), in.nextLong());
            case READ_INDEX_REPLY -> new Message.ReadIndexReply(ballot(in), in.nextLong(), in.nextLong());
            case CONFIRM_ROUND -> new Message.ConfirmRound(ballot(in), in.nextLong());
            case ROUND_CONFIRMED -> new Message.RoundConfirmed(ballot(in), in.nextLong());
            default -> throw new IOException("unknown type of message: " + type);
        };
        in.requireEnd();
        return message;
    }

    private static Ballot ballot(Cursor in) throws IOException {
        return new Ballot(in.nextLong(), in.nextLong(), in.nextInt(), in.nextLong());
    }

    private static Sequence sequence(Cursor in) throws IOException {
        return new Sequence(in.nextLong(), in.nextLong());
    }

    private static @Nullable LogSync optionalSync(Cursor in) throws IOException {
        return in.nextBoolean() ? sync(in) : null;
    }

    private static LogSync sync(Cursor in) throws IOException {
        return new LogSync(in.nextLong(), entries(in));
    }

    private static List<Entry> entries(Cursor in) throws IOException {
        int count = in.nextCount(ENTRY_BYTES_MIN);
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(entry(in));
        }
        return entries;
    }

    private static Entry entry(Cursor in) throws IOException {
        try {
            return EntryCodec.of(in.nextByte(), in.nextBytes());
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            throw new IOException("a malformed entry: " + malformed, malformed);
        }
    }
}
