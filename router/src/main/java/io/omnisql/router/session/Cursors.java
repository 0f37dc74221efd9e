package io.omnisql.router.session;

import java.util.LinkedHashMap;
import java.util.Optional;

/** Where and since when the cursors and portals of one client are open. */
final class Cursors {
    private static final int CURSORS_MAX = 10_000;

    private record Cursor(Target holder, long writesBefore) {}

    private final Targets targets;
    private final LinkedHashMap<String, Cursor> open = new LinkedHashMap<>();
    private long writes;

    Cursors(Targets targets) {
        this.targets = targets;
    }

    /** A statement that may write is about to run. */
    void beforeWrite() {
        writes++;
    }

    void opened(String name, Target holder) {
        open.putLast(name, new Cursor(holder, writes));
        if (open.size() > CURSORS_MAX) {
            open.pollFirstEntry();
        }
    }

    /** The session that has it. One that a function has opened is in the session of the last statement. */
    Target holder(String name) {
        return Optional.ofNullable(open.get(name))
                .map(Cursor::holder)
                .filter(target -> !target.backend().isClosed())
                .or(targets::last)
                .orElse(targets.control());
    }

    /** Whether a statement may have written since it was opened. */
    boolean isAfterWrite(String name) {
        Cursor cursor = open.get(name);
        return cursor == null || cursor.writesBefore < writes;
    }

    void closePortal(String name) {
        Cursor cursor = open.remove(name);
        if (cursor != null) {
            cursor.holder.closeLater('P', name);
        }
    }

    /** The servers have closed them all. */
    void clear() {
        open.clear();
    }
}
