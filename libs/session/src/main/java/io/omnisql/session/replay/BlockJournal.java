package io.omnisql.session.replay;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.leader.Control;
import io.omnisql.session.memory.MemoryBudget.Account;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.PlainRequest;
import io.omnisql.session.request.Prepared;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Answer;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a session's open transaction block at the primary, with digests of their answers. It forgets a block that is too
 * large, or that has anything which must not run twice. Event loop only.
 */
public final class BlockJournal {
    /** For the requests of one block. */
    static final int MEMORY_BYTES_MAX = 1 << 20;

    /** For the answers of one block, whose digests cost time. */
    static final int ANSWER_BYTES_MAX = 1 << 20;

    private static final int OVERHEAD_BYTES = 256;

    /** The others can end the block, take data that the node does not keep, or change a session in a way that no rollback undoes. */
    private static final Set<Kind> REPEATABLE = EnumSet.of(
            Kind.READ, Kind.WRITE, Kind.BEGIN, Kind.SUBTRANSACTION, Kind.SET, Kind.SHOW, Kind.CURSOR, Kind.PREPARE);

    /** One answered request, as the leader has got it. */
    public static final class Entry {
        private final Buffer messages = Buffer.buffer(0);
        private final List<Statement> executed = new ArrayList<>(1);
        private boolean mayTakeSnapshot;
        /** Whether the unnamed portal has more to run afterwards. */
        private boolean leavesPortal;

        private byte[] digest = {};

        /** Its messages, which have one ReadyForQuery as their answer. */
        public Buffer messages() {
            return messages;
        }
    }

    private final PreparedStatements statements;
    private final Account memory;
    private final MessageDigest answer = sha256();
    private final List<Entry> entries = new ArrayList<>();
    /** How the block has found the prepared statements that it defines or drops. */
    private final Map<String, @Nullable Prepared> statementsBefore = new HashMap<>();

    /** Those after the last entry; null unless the entries are the whole block. */
    private @Nullable ClientSettings settings;

    private @Nullable Entry open;
    private long heapBytes;
    private long answerBytes;
    private long beginNanos;
    private long answerNanos;

    /** The journal grows only while the session's account has room. */
    public BlockJournal(PreparedStatements statements, Account memory) {
        this.statements = statements;
        this.memory = memory;
    }

    /** An attempt at a request begins. It is recorded if it opens a block or continues the recorded one, and is wanted. */
    public void begin(boolean isInBlock, boolean isWanted) {
        if (!isInBlock) {
            clear();
            beginNanos = isWanted ? System.nanoTime() : 0;
        }
        answer.reset();
        open = isWanted && (!isInBlock || settings != null) ? new Entry() : null;
        if (open != null) {
            open.leavesPortal = hasPortal();
        }
    }

    /** A part of the request goes to the leader, with these bytes after its start. */
    public void sent(Request part, Control.@Nullable Start start, Buffer bytes) {
        if (open == null) {
            return;
        }
        for (Message message : part.messages()) {
            remember(message.changedStatement());
            open.leavesPortal = message.usesUnnamedPortal() ? message.type() == 'B' : open.leavesPortal;
        }
        for (Statement statement : part.executed()) {
            if (statement.kind() == Kind.SESSION && statement.name().equals("all")) {
                statements.all().keySet().forEach(this::remember);
            } else if (statement.kind() == Kind.SESSION || statement.kind() == Kind.PREPARE) {
                remember(statement.name());
            }
        }
        record(part.executed(), part.mentioned().stream().anyMatch(BlockJournal::mayTakeSnapshot), start, bytes);
    }

    private void remember(@Nullable String name) {
        if (name != null && !statementsBefore.containsKey(name)) {
            statementsBefore.put(name, statements.all().get(name));
        }
    }

    /** This whole request goes to the leader. */
    public void sent(PlainRequest request, Control.@Nullable Start start) {
        if (open != null) {
            open.leavesPortal = false;
            remember(request.replacesUnnamedStatement() ? "" : null);
        }
        record(List.of(request.statement()), true, start, request.bytes());
    }

    private void record(
            List<Statement> executed, boolean mayTakeSnapshot, Control.@Nullable Start start, Buffer bytes) {
        Entry entry = open;
        // The bytes count twice, because the statements have their words.
        if (entry == null || !grow(2L * bytes.length() + OVERHEAD_BYTES * (executed.size() + 1L))) {
            open = null;
            return;
        }
        if (start != null) {
            entry.messages.appendBuffer(start.unwatched().encode());
        }
        entry.messages.appendBuffer(bytes);
        entry.executed.addAll(executed);
        entry.mayTakeSnapshot |= mayTakeSnapshot;
    }

    private boolean grow(long bytes) {
        boolean fits = heapBytes + bytes <= MEMORY_BYTES_MAX && memory.hasRoomFor(bytes);
        heapBytes += fits ? bytes : 0;
        return fits;
    }

    /** A frame of the answer has arrived. A cancellation would not recur. */
    public void received(Frames frame) {
        if (open == null || frame.type() == 'Z' || frame.type() == 'A') {
            return;
        }
        boolean isCancelled = frame.type() == 'E'
                && frame.isFirst()
                && BackendMessage.sqlState(frame.bytes()).startsWith("57");
        open.leavesPortal |= frame.type() == 's';
        if (isCancelled) {
            open = null;
        } else {
            received(frame.bytes());
        }
    }

    /** These results have arrived, without ReadyForQuery. */
    public void received(Buffer results) {
        answerBytes += open == null ? 0 : results.length();
        if (answerBytes > ANSWER_BYTES_MAX) {
            open = null;
        } else if (open != null) {
            answer.update(results.getBytes());
        }
    }

    /** PostgreSQL has answered the request, and the block is still open, with these settings. */
    public void end(ClientSettings inBlock) {
        Entry entry = open;
        open = null;
        if (entry != null && inBlock.replays() && entry.executed.stream().allMatch(BlockJournal::isRepeatable)) {
            entry.digest = answer.digest();
            entries.add(entry);
            settings = inBlock;
            answerNanos = System.nanoTime();
        } else {
            clear();
        }
    }

    /** About the memory that it uses. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Forgets the block. */
    public void clear() {
        heapBytes = 0;
        answerBytes = 0;
        entries.clear();
        statementsBefore.clear();
        settings = null;
        open = null;
    }

    /** The session's settings at the end of the recorded block; null if no whole block is recorded. */
    public @Nullable ClientSettings settings() {
        return settings;
    }

    /** The time since the recorded block began. */
    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - beginNanos);
    }

    /** The time from the last recorded answer to a request that has arrived at this {@link System#nanoTime}. */
    public Duration pauseUntil(long arrivalNanos) {
        return Duration.ofNanos(arrivalNanos - answerNanos);
    }

    /** Whether the client may still need the unnamed portal, with its snapshot, although this is its next request. */
    public boolean needsPortal(Request next) {
        return hasPortal()
                && next.messages().stream()
                        .filter(Message::usesUnnamedPortal)
                        .findFirst()
                        .map(message -> message.type() == 'E')
                        .orElse(true);
    }

    /** Whether the unnamed portal has more to run. */
    public boolean hasPortal() {
        return !entries.isEmpty() && entries.getLast().leavesPortal;
    }

    /** The answered requests, in order. */
    public List<Entry> entries() {
        return List.copyOf(entries);
    }

    /** The statements that they have run. */
    public List<Statement> executed() {
        return entries.stream().flatMap(entry -> entry.executed.stream()).toList();
    }

    /** Whether the block may have a snapshot. Before that, a query of the node would keep the client from choosing its isolation level. */
    public boolean mayHaveSnapshot() {
        return entries.stream().anyMatch(entry -> entry.mayTakeSnapshot);
    }

    /** Whether this answer to a second run equals the first. */
    public static boolean matches(Entry entry, Answer second) {
        MessageDigest digest = sha256();
        second.messages().forEach(message -> digest.update(message.getBytes()));
        return !second.isCut() && MessageDigest.isEqual(digest.digest(), entry.digest);
    }

    /** The prepared statements that the block defines or drops, as it has found them; null for a new one. */
    public Map<String, @Nullable Prepared> statementsBefore() {
        return statementsBefore;
    }

    private static boolean isRepeatable(Statement statement) {
        boolean isEmptyOrDeallocate =
                statement.kind() == Kind.SESSION && statement.traits().isEmpty();
        return REPEATABLE.contains(statement.kind()) || isEmptyOrDeallocate;
    }

    private static boolean mayTakeSnapshot(Statement statement) {
        return switch (statement.kind()) {
            case BEGIN, SUBTRANSACTION, SET, SHOW, SESSION -> false;
            default -> true;
        };
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java has SHA-256", e);
        }
    }
}
