package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.sql.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The names of a client's prepared statements and portals. PostgreSQL has the same names and is authoritative. A name is recorded when its
 * message is sent. The returned {@link Runnable} undoes the change if PostgreSQL refuses or skips the message. A {@link ClientBytes.Share}
 * limits the memory.
 */
final class PreparedStatements {
    private static final SqlError NO_ROOM = SqlError.withHint(
            SqlState.OUT_OF_MEMORY,
            "the prepared statements and portals of this session, or of all clients of this node, use all memory that is allowed for them",
            "Close those that are not needed (DEALLOCATE leaves them here), let the driver keep fewer, or use another node.");

    private static final int NAME_BYTES_MAX = 63;
    private static final int UTILITY_NAMES_MAX = 256;

    private final ClientBytes.Share share;
    private final Names<Prepared> statements = new Names<>(Prepared::bytes);
    private boolean isUnnamedEnded;
    private final Names<Portal> portals = new Names<>(Portal::heldBytes);

    /**
     * The names that have ever had a statement which the SQL command PREPARE cannot create. PostgreSQL may keep a statement that the node has
     * forgotten, for example after a failed DEALLOCATE. One of this kind must never run without the node's checks. A full set stands for all names.
     */
    private final Set<String> utilityNames = new HashSet<>();

    PreparedStatements(ClientBytes.Share share) {
        this.share = share;
    }

    /**
     * The error if the memory limit allows no further statement or portal of this size, else null. The unnamed one is always allowed,
     * because a session has only one.
     */
    @Nullable
    SqlError obstacle(String name, long bytes) {
        return name.isEmpty() || share.hasRoomFor(bytes) ? null : NO_ROOM;
    }

    @Nullable
    Prepared statement(String name) {
        return statements.get(name);
    }

    @Nullable
    Portal portal(String name) {
        return portals.get(name);
    }

    Runnable putStatement(String name, Prepared statement) {
        boolean wasEnded = isUnnamedEnded;
        isUnnamedEnded &= !name.isEmpty();
        if (!name.isEmpty() && statement.isUtility() && utilityNames.size() < UTILITY_NAMES_MAX) {
            utilityNames.add(significant(name));
        }
        Runnable undo = statements.set(name, statement);
        return () -> {
            undo.run();
            isUnnamedEnded = wasEnded;
        };
    }

    Runnable putPortal(String name, Portal portal) {
        return portals.set(name, portal);
    }

    Runnable removeStatement(String name) {
        return statements.set(name, null);
    }

    Runnable removePortal(String name) {
        return portals.set(name, null);
    }

    /**
     * Drops the unnamed statement, as every simple query and every failed Parse without a name does. PostgreSQL may still have it if the
     * simple query did not run there.
     */
    void endUnnamed() {
        var _ = statements.set("", null);
        isUnnamedEnded = true;
    }

    /** Whether the name is that of the dropped unnamed statement, even if PostgreSQL still has it. */
    boolean isEnded(String name) {
        return isUnnamedEnded && name.isEmpty();
    }

    /**
     * Prepares a statement in this node's PostgreSQL if so far only the leader has it, or if a query of the node has dropped it.
     *
     * @param onError gets PostgreSQL's error, after which it skips the client's next messages
     */
    void bringHere(String name, BackendLink backend, Consumer<Piece.Frame> onError) {
        Prepared known = statement(name);
        // PostgreSQL may still have a statement of the node, such as BEGIN READ WRITE, or one that the node has
        // forgotten.
        boolean isNodesName = name.equals(HiddenCall.NAME);
        if (isNodesName || (known == null && (name.isEmpty() || mayHaveUtility(name)))) {
            backend.send(
                    new Close(Target.STATEMENT, name),
                    new RelayedReply(Reply.Kind.CLOSE, ignored -> {}, onError, () -> {}));
        }
        if (known != null && (isNodesName || !known.isHere() || (name.isEmpty() && known.isLostAt(backend)))) {
            known.isHere(true);
            known.sentTo(backend);
            backend.send(
                    known.parseHere(name),
                    new RelayedReply(Reply.Kind.PARSE, ignored -> {}, onError, () -> known.isHere(false)));
        }
    }

    private boolean mayHaveUtility(String name) {
        return utilityNames.size() == UTILITY_NAMES_MAX || utilityNames.contains(significant(name));
    }

    /** The name in a DEALLOCATE of one of these statements; null for any other text. */
    @Nullable
    String deallocatedBy(Tokens tokens) {
        String name = tokens.is(0, "deallocate") && !tokens.is(tokens.size() - 1, "all")
                ? tokens.name(tokens.size() - 1)
                : null;
        return name == null || statement(name) == null ? null : name;
    }

    /** This node's PostgreSQL gets a DEALLOCATE of the statement next. */
    void deallocate(String name, BackendLink backend) {
        Prepared known = statement(name);
        if (known != null && !known.isHere()) {
            backend.prepareEmpty(name);
        }
        var _ = removeStatement(name);
    }

    /** PostgreSQL may have dropped any statement. */
    void doubtAll() {
        statements.byName.values().forEach(statement -> statement.isParsed(false));
    }

    /** Forgets all portals, because they end with their transaction. */
    void forgetPortals() {
        portals.clear();
    }

    /** The session has ended: its memory is free for other sessions. */
    void close() {
        share.close();
    }

    /** PostgreSQL compares only the first bytes of a name. They may end within a character, so each one becomes a character here. */
    private static String significant(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return new String(bytes, 0, Math.min(bytes.length, NAME_BYTES_MAX), StandardCharsets.ISO_8859_1);
    }

    private final class Names<T> {
        final Map<String, T> byName = new HashMap<>();
        private final ToLongFunction<T> size;

        Names(ToLongFunction<T> size) {
            this.size = size;
        }

        @Nullable
        T get(String name) {
            return byName.get(significant(name));
        }

        /** Sets the entry of a name; null removes it. The result restores the previous entry. */
        Runnable set(String name, @Nullable T value) {
            T before = value == null ? byName.remove(significant(name)) : byName.put(significant(name), value);
            if (!name.isEmpty()) {
                share.add(bytes(value) - bytes(before));
            }
            return () -> {
                var _ = set(name, before);
            };
        }

        private long bytes(@Nullable T value) {
            return value == null ? 0 : size.applyAsLong(value);
        }

        void clear() {
            byName.forEach((name, value) -> share.add(name.isEmpty() ? 0 : -bytes(value)));
            byName.clear();
        }
    }
}
