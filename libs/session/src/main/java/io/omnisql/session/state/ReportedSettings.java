package io.omnisql.session.state;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings that PostgreSQL reports by itself, with the values to which a lost answer or a lost block takes them back. Event loop only. */
final class ReportedSettings {
    private final Map<String, String> values = new HashMap<>();

    /** The values that the client still knows for those whose reports have not reached it. */
    private final Map<String, String> unconfirmed = new HashMap<>();

    private final Map<String, String> beforeBlock = new HashMap<>();

    Map<String, String> values() {
        return values;
    }

    /** Returns the earlier value; null if there is none. */
    @Nullable
    String put(String name, String value) {
        String earlier = values.put(name, value);
        if (earlier != null && !earlier.equals(value)) {
            unconfirmed.putIfAbsent(name, earlier);
            beforeBlock.putIfAbsent(name, earlier);
        }
        return earlier;
    }

    /** The client has got all reports so far. */
    void confirm() {
        unconfirmed.clear();
    }

    /** The client will not get the reports since the last {@link #confirm}. */
    void forgetUnconfirmed() {
        values.putAll(unconfirmed);
    }

    boolean haveChangedInBlock() {
        return !beforeBlock.isEmpty();
    }

    /** Goes back to the values before the block, and returns those that it had changed. */
    Map<String, String> revert() {
        Map<String, String> reverted = Map.copyOf(beforeBlock);
        beforeBlock.clear();
        values.putAll(reverted);
        return reverted;
    }

    void transactionEnded() {
        beforeBlock.clear();
    }
}
