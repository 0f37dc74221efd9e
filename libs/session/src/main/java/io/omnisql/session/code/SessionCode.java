package io.omnisql.session.code;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.session.plan.Site;
import io.omnisql.session.request.Errors;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The stored code of one session's database at each of its sites. Event loop only. */
public final class SessionCode {
    private static final String FIND_SLOT = """
            SELECT true FROM pg_catalog.pg_replication_slots WHERE database OPERATOR(pg_catalog.=) pg_catalog.current_database() LIMIT 1""";

    private final CodeCaches all;
    private final BooleanSupplier isRequired;
    private final Map<Site, CodeCache> caches = new EnumMap<>(Site.class);

    /** @param isRequired whether a read must succeed. Otherwise a role that may not read the catalog goes on with the last result */
    public SessionCode(CodeCaches all, BooleanSupplier isRequired) {
        this.all = all;
        this.isRequired = isRequired;
    }

    /** The session has logged in to this database. */
    public void start(String database) {
        for (Site site : Site.values()) {
            caches.put(site, all.of(database, site));
        }
    }

    /** At a gateway: the session's standby is that of this member from now on. */
    public void useStandbyOf(NodeId member, String database) {
        caches.put(Site.STANDBY, all.of(database, member));
    }

    /** The stored code of this site's server, as it was last read. */
    public StoredCode latest(Site site) {
        return cache(site).latest();
    }

    /** The code that the target's last request has seen; null if it must be {@link #read}. */
    public @Nullable StoredCode current(Target target) {
        return cache(target.site()).current(target);
    }

    /** Brings the node's knowledge of the stored code up to date. Usually it is, and the future is complete. */
    public Future<StoredCode> read(Target idle) {
        CodeCache cache = cache(idle.site());
        return cache.read(idle)
                .recover(failure ->
                        isRequired.getAsBoolean() || idle.loss() != null || Errors.isDatabaseReplaced(failure)
                                ? Future.failedFuture(failure)
                                : Future.succeededFuture(cache.latest()));
    }

    /** Whether the database may have replication slots at this primary. Only then does it read the current code. */
    public Future<Boolean> readIfSlotsExist(Target idle, Duration limit) {
        return idle.call(Script.readCommitted().add(FIND_SLOT).end(), 1, limit)
                .map(answer -> answer.rows().isEmpty())
                .otherwise(false) // The role may lack the privilege.
                .compose(hasNone ->
                        hasNone ? Future.succeededFuture(false) : read(idle).map(true));
    }

    /** Whether a transaction can begin at this target without {@link CodeCache#readAhead}. */
    public boolean isKnownAhead(Target target) {
        return target.site() != Site.LEADER || !cache(Site.LEADER).mayBeOutdated(target, true);
    }

    /** That of this site's server. */
    public CodeCache cache(Site site) {
        return Objects.requireNonNull(caches.get(site));
    }
}
