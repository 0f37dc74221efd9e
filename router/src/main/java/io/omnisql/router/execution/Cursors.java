package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.transaction.StatementSnapshot;
import io.omnisql.router.transaction.Subtransaction;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Where and since when the cursors and portals of one client are open. */
final class Cursors {
    private static final int CURSORS_MAX = 10_000;

    private static final String CURSOR = "SELECT FROM pg_catalog.pg_cursor() WHERE name OPERATOR(pg_catalog.=) $1";

    private record Cursor(
            Target holder,
            long writesBefore,
            StatementSnapshot snapshot,
            SettingChanges changes,
            Subtransaction openedIn) {}

    private final Targets targets;
    private final Blocks blocks;
    private final LinkedHashMap<String, Cursor> open = new LinkedHashMap<>();
    private long writes;
    private long writesAtDefinition;

    Cursors(Targets targets, Blocks blocks) {
        this.targets = targets;
        this.blocks = blocks;
    }

    /** A statement that may write is about to run. */
    void beforeWrite() {
        writes++;
    }

    /** A statement in all groups is about to run. No snapshot hides the effects of DDL or TRUNCATE. */
    void beforeDefinition() {
        writesAtDefinition = ++writes;
    }

    void opened(String name, Target holder, StatementSnapshot snapshot, SettingChanges changes) {
        snapshot(name).close();
        open.putLast(name, new Cursor(holder, writes, snapshot, changes, blocks.subtransaction()));
        if (open.size() > CURSORS_MAX) {
            open.pollFirstEntry();
        }
    }

    /** The session that has it. Throws 0A000 if functions have opened a cursor of this name in several. */
    Target holder(String name) throws IOException {
        Cursor known = open.get(name);
        if (known != null && !known.holder.backend().isClosed()) {
            return known.holder;
        }
        List<Target> inTransaction = targets.others().stream()
                .filter(target -> target.backend().status() == 'T')
                .toList();
        List<Target> holders = new ArrayList<>();
        for (Target target : name.isEmpty() || blocks.status() != 'T' ? List.<Target>of() : inTransaction) {
            if (inTransaction.size() == 1
                    || !target.backend().query(CURSOR, Messages.utf8(name)).isEmpty()) {
                holders.add(target);
            }
        }
        if (holders.size() > 1) {
            throw Sql.unsupported(
                    "several groups have a cursor \"" + Messages.utf8(name) + "\"",
                    "Close the first before a function opens the next, or give them different names.");
        }
        return holders.stream().findAny().or(targets::last).orElse(targets.control());
    }

    /** Whether further ranges may show what a statement has written since it was opened. */
    boolean isAfterWrite(String name) {
        Cursor cursor = open.get(name);
        return cursor == null
                || cursor.writesBefore < (cursor.snapshot.hidesLaterWrites() ? writesAtDefinition : writes);
    }

    /** The snapshot with which it reads further ranges. */
    StatementSnapshot snapshot(String name) {
        Cursor cursor = open.get(name);
        return cursor == null ? StatementSnapshot.none() : cursor.snapshot;
    }

    /** The settings that its further rows may change. */
    SettingChanges changes(String name) {
        Cursor cursor = open.get(name);
        return cursor == null ? SettingChanges.NONE : cursor.changes;
    }

    /** Without SCROLL, PostgreSQL reads backward if the plan can. A plan with foreign tables cannot. */
    static RuntimeException explained(Target holder, Rejected error) {
        return !holder.isInGroup() && error.error().message().equals("cursor can only scan forward")
                ? Sql.unsupported("across groups, a cursor needs SCROLL to read backward", "Declare it with SCROLL.")
                : error;
    }

    void closePortal(String name) {
        Optional.ofNullable(open.get(name)).ifPresent(cursor -> cursor.holder.closeLater('P', name));
        closed(name);
    }

    /** Its session has closed it. */
    void closed(String name) {
        snapshot(name).close();
        open.remove(name);
        targets.heldCursors().remove(name);
    }

    /** The router's PostgreSQL lacks the client's savepoints. So after a ROLLBACK TO this ends the cursors there that are undone or have failed. */
    void rolledBack() {
        Map.copyOf(open).forEach((name, cursor) -> {
            if (!cursor.holder.isInGroup()
                    && (cursor.openedIn.isRolledBack()
                            || cursor.holder.backend().status() == 'E')) {
                closePortal(name);
            }
        });
    }

    /** The servers have closed them all. */
    void clear() {
        open.clear();
    }
}
