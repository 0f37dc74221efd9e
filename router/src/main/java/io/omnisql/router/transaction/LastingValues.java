package io.omnisql.router.transaction;

import io.omnisql.router.state.AppliedSettings;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Target;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the values that outlast a block in which both the control session and code in a group have changed a setting. Only the commit shows
 * them, and the group has got the earlier changes without their scopes. So before the code runs, the group gets a marker as the value for the
 * session, hidden by a local value. If the marker is still there after the commit, the control session is right, and otherwise the group.
 */
final class LastingValues {
    private record Marker(String value, Subtransaction setIn) {}

    private final Set<String> changed = new HashSet<>();
    private final Set<String> changedElsewhere = new HashSet<>();
    private final Map<String, Marker> markers = new HashMap<>();

    /** @param isInGroup whether the group to which the block is confined has run the change itself */
    void changed(Set<String> names, boolean isInGroup) {
        changed.addAll(names);
        if (!isInGroup) {
            changedElsewhere.addAll(names);
        }
    }

    /**
     * Sets the missing markers, and returns them for {@link #keep}.
     *
     * @param local the settings whose present value may end with the block. For any other the group gets that value, and is always right
     */
    Map<String, String> mark(Target group, Set<String> local) throws IOException {
        Set<String> names = new HashSet<>(changedElsewhere);
        names.removeIf(this::isMarked);
        group.settings().forgetAfterTransaction(names);
        Map<String, String> set = new HashMap<>();
        for (Map.Entry<String, String> present :
                SessionParameters.valuesIn(group.backend(), names).entrySet()) {
            String name = Sql.literal(present.getKey());
            String value = Sql.literal(present.getValue());
            String sql = "SELECT pg_catalog.set_config(%1$s, %2$s, false), pg_catalog.set_config(%1$s, %3$s, true)"
                    .formatted(name, local.contains(present.getKey()) ? markerFor(name) : value, value);
            String marker = group.backend().execute(sql).getFirst().text(0);
            set.put(present.getKey(), local.contains(present.getKey()) ? marker : AppliedSettings.UNKNOWN);
        }
        return set;
    }

    /** A setting with a type accepts no arbitrary text, so it gets its default. */
    private static String markerFor(String name) {
        return "CASE WHEN %1$s LIKE '%%.%%' AND %1$s NOT IN (SELECT name FROM pg_catalog.pg_settings) THEN 'omnisql_unchanged' END"
                .formatted(name);
    }

    /** The code has run, and the block is confined to its group from now on. */
    void keep(Map<String, String> set, Subtransaction setIn) {
        set.forEach((name, value) -> markers.put(name, new Marker(value, setIn)));
    }

    /** Whether the commit could not show that code has set this value. */
    boolean isMarker(String name, String value) {
        Marker marker = markers.get(name);
        return marker != null && marker.value.equals(value);
    }

    private boolean isMarked(String name) {
        Marker marker = markers.get(name);
        return marker != null && !marker.setIn.isRolledBack();
    }

    /** After the group's commit: the values that the control session must get. */
    Map<String, String> read(Target group) throws IOException {
        Map<String, String> values = SessionParameters.valuesIn(group.backend(), changed);
        values.entrySet()
                .removeIf(each -> changedElsewhere.contains(each.getKey())
                        && (!isMarked(each.getKey()) || isMarker(each.getKey(), each.getValue())));
        return values;
    }

    void clear() {
        changed.clear();
        changedElsewhere.clear();
        markers.clear();
    }
}
