package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.sql.Tokens;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The client's prepared statements in its session on the leader. Each of the two sessions prepares a statement when it needs it, and both
 * drop it together. Event loop only.
 */
final class RelayedStatements {
    private final PreparedStatements names;
    private final BackendLink here;
    private final BackendLink leader;
    private final Set<String> atLeader = new HashSet<>();
    private long unnamedReplacements;

    RelayedStatements(PreparedStatements names, BackendLink here, BackendLink leader) {
        this.names = names;
        this.here = here;
        this.leader = leader;
    }

    /** The client's Parse goes to the leader. The result undoes this. */
    Runnable parsed(String name, Prepared statement) {
        statement.isHere(false);
        statement.isParsed(true);
        Runnable undo = names.putStatement(name, statement);
        boolean isNew = atLeader.add(name);
        if (name.isEmpty()) {
            unnamedReplacements = leader.unnamedReplacements();
        }
        return () -> {
            undo.run();
            if (isNew || name.isEmpty()) {
                atLeader.remove(name);
            }
        };
    }

    /** Prepares a statement on the leader if so far only this node has it. After an error the leader skips the client's next messages. */
    void prepare(String name, Consumer<Piece.Frame> onError) {
        if (name.isEmpty() && unnamedReplacements != leader.unnamedReplacements()) {
            unnamedReplacements = leader.unnamedReplacements();
            atLeader.remove(name); // A query of this node has dropped it there.
        }
        Prepared known = names.statement(name);
        if (known != null && atLeader.add(name)) {
            leader.send(
                    known.parse(name),
                    new RelayedReply(Reply.Kind.PARSE, ignored -> {}, onError, () -> atLeader.remove(name)));
        }
    }

    /** A statement goes to the leader. It may drop prepared statements. */
    void executes(Tokens tokens) {
        String name = names.deallocatedBy(tokens);
        if (name != null) {
            if (!atLeader.contains(name)) {
                leader.prepareEmpty(name);
            }
            closedAtLeader(name);
        } else if (RelayedState.dropsStatements(tokens)) {
            atLeader.clear();
        }
    }

    void closedAtLeader(String name) {
        Prepared known = names.statement(name);
        var _ = names.removeStatement(name);
        atLeader.remove(name);
        if (known != null && known.isHere() && !name.isEmpty()) {
            here.closeStatement(name);
        }
    }

    /** This node has dropped or replaced the statement. */
    void closedHere(String name) {
        if (atLeader.remove(name) && !name.isEmpty()) {
            leader.closeStatement(name);
        }
    }
}
