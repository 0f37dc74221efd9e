package io.omnisql.postgres.server;

import io.omnisql.base.health.Warning;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Keeps the parameters that size PostgreSQL's shared memory as high as its data need, whatever is configured. So nodes can get new values
 * in any order. A standby needs the values of its primary, and each start needs a place for every replication origin, replication slot
 * and prepared transaction. Thread-safe.
 */
public final class ReplayLimits {
    private static final Logger LOG = Logger.getLogger(ReplayLimits.class);
    private static final String SLOTS = "max_replication_slots";
    private static final String ORIGINS = "max_active_replication_origins";

    /** PostgreSQL's default for these two. The node sets all other limits itself. */
    private static final String DEFAULT = "10";

    /** The WAL does not tell the primary's limit of origins, so only a failed replay shows that it is higher. */
    private static final String LACKS_ORIGIN = "could not find free replication state";

    /** Five steps reach the most origins that PostgreSQL can have. A member takes six failures in a row for damage. */
    private static final int ORIGINS_GROWTH = 8;

    private static final int ORIGINS_RAISED_MIN = 16;
    private static final int ORIGINS_MAX = 1 << 16;

    /** The file of origins has a magic number, the origins, and a checksum. */
    private static final int ORIGINS_FRAME_BYTES = 8;

    private static final int ORIGIN_BYTES = 16;

    /** The failures of a crash recovery that has no place for a prepared transaction, or for its locks. */
    private static final Pattern LACKS_PREPARED = Pattern.compile("prepared transactions reached|out of shared memory");

    private final DataFolder files;
    private final Map<String, String> configured;
    private final String origins;
    private volatile Map<String, Integer> raised = Map.of();

    // Guarded by this.
    private boolean isStandby;
    private boolean isReleased;

    ReplayLimits(PostgresVersion version, DataFolder files, Map<String, String> configured) {
        this.files = files;
        this.configured = Map.copyOf(configured);
        this.origins = ParameterCatalog.missingIn(version).contains(ORIGINS) ? SLOTS : ORIGINS;
    }

    /**
     * The settings with which a standby or an archive recovery must override the configured ones. They sink only after {@link #release},
     * because the replay begins at an earlier checkpoint, with earlier values of the primary.
     *
     * @param endCause why PostgreSQL's previous run has ended
     */
    synchronized Map<String, String> forStandby(String endCause) throws IOException {
        Map<String, Integer> needed = new TreeMap<>(raised);
        if (isReleased) {
            needed.keySet().retainAll(Set.of(origins));
        }
        files.control().limits().forEach((name, value) -> needed.merge(name, value, Math::max));
        isStandby = true;
        return raiseTo(needed, endCause);
    }

    /** The limits for a start as a primary: the configured values, unless prepared transactions need the previous ones. */
    synchronized Map<String, String> forPrimary(String endCause) throws IOException {
        Map<String, Integer> needed = new TreeMap<>();
        if (entriesOf("pg_twophase") > 0 || LACKS_PREPARED.matcher(endCause).find()) {
            needed.putAll(files.control().limits());
        }
        isStandby = false;
        return raiseTo(needed, endCause);
    }

    private Map<String, String> raiseTo(Map<String, Integer> needed, String endCause) throws IOException {
        needed.merge(SLOTS, entriesOf("pg_replslot"), Math::max);
        needed.merge(origins, storedOrigins(), Math::max);
        if (canMend(endCause)) {
            int more = Math.clamp((long) used(origins) * ORIGINS_GROWTH, ORIGINS_RAISED_MIN, ORIGINS_MAX);
            needed.merge(origins, more, Math::max);
        }
        needed.entrySet().removeIf(limit -> limit.getValue() <= configured(limit.getKey()));
        needed.forEach((name, value) -> {
            if (value != used(name)) {
                LOG.warnf(
                        "A parameter is lower than the data need, PostgreSQL uses a higher value: name=%s configured=%d used=%d",
                        name, configured(name), value);
            }
        });
        raised = Map.copyOf(needed);
        isReleased = false;
        return overrides();
    }

    private int entriesOf(String name) throws IOException {
        Path folder = files.data().resolve(name);
        if (!Files.isDirectory(folder)) {
            return 0; // PostgreSQL reports that.
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return (int) entries.count();
        }
    }

    private int storedOrigins() throws IOException {
        Path file = files.data().resolve("pg_logical/replorigin_checkpoint");
        return Files.exists(file)
                ? Math.clamp((Files.size(file) - ORIGINS_FRAME_BYTES) / ORIGIN_BYTES, 0, ORIGINS_MAX)
                : 0;
    }

    /** The settings of the last start. */
    Map<String, String> overrides() {
        return raised.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, limit -> limit.getValue().toString()));
    }

    /** Whether PostgreSQL has ended at a limit that its next start raises. */
    boolean canMend(String endCause) {
        return endCause.contains(LACKS_ORIGIN) && used(origins) < ORIGINS_MAX;
    }

    /** Throws {@link IOException} if the standby has replayed a value that is higher than its own, or was released. */
    synchronized void check() throws IOException {
        if (!isStandby) {
            return;
        }
        ControlFile control = files.control();
        for (Map.Entry<String, Integer> limit : control.limits().entrySet()) {
            if (limit.getValue() > used(limit.getKey())) {
                throw new IOException("The primary has raised " + limit.getKey() + " to " + limit.getValue()
                        + ", so the standby must restart");
            }
        }
        if (isReleased && !control.isInProduction()) {
            throw new IOException("The primary has lowered a limit, so the standby restarts");
        }
    }

    /** The raised values that come from a primary, by their names. Those that count slots and origins do not. */
    public Map<String, Integer> inherited() {
        Map<String, Integer> values = new TreeMap<>(raised);
        values.keySet().removeAll(List.of(SLOTS, ORIGINS));
        return values;
    }

    /** Whether the standby has replayed a value below one that it has {@link #inherited}. */
    public boolean isLowerAtPrimary() throws IOException {
        Map<String, Integer> ofPrimary = files.control().limits();
        return inherited().entrySet().stream()
                .anyMatch(limit -> ofPrimary.getOrDefault(limit.getKey(), Integer.MAX_VALUE) < limit.getValue());
    }

    /** Lets the standby restart with the primary's current values. It must have made a restartpoint since it has replayed them. */
    public synchronized void release() {
        isReleased = true;
    }

    /** The value that this node's settings give a limit; the highest one if that is no whole number, so that it stays as it is. */
    public int configured(String name) {
        try {
            return Integer.decode(configured.getOrDefault(name, DEFAULT));
        } catch (NumberFormatException leftToPostgres) {
            return Integer.MAX_VALUE;
        }
    }

    private int used(String name) {
        return raised.getOrDefault(name, configured(name));
    }

    /** One warning for each limit that is higher than configured. Never blocks. */
    public List<Warning> warnings() {
        return raised.keySet().stream()
                .sorted()
                .map(name -> new Warning("limit_raised", name + " is higher than configured, because " + reason(name)))
                .toList();
    }

    private static String reason(String name) {
        return name.equals(SLOTS) || name.equals(ORIGINS)
                ? "the data have needed more replication origins or slots. Raise it and restart the node"
                : "a primary has had a higher value. Give all members the same value."
                        + " A lower one takes effect when all have restarted with it and no transaction is prepared;"
                        + " if this warning stays, restart the leader";
    }
}
