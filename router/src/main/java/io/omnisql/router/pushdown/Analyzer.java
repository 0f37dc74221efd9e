package io.omnisql.router.pushdown;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lends sessions of the router's PostgreSQL for an {@link Analysis}. A client's own session there must not write. Thread-safe. */
public final class Analyzer {
    private static final int IDLE_MAX = 16;

    /**
     * Creates the session's temporary schema. If each analysis created it and rolled back, PostgreSQL would discard all plans of the session
     * each time.
     */
    private static final String KEEP_TEMPORARY_SCHEMA =
            "BEGIN READ WRITE; SET LOCAL search_path = pg_temp; SELECT pg_catalog.current_schema(); COMMIT; ";

    private record Idle(Map<String, String> startup, Backend session) {}

    private final Engine engine;
    private final Deque<Idle> idle = new ArrayDeque<>();

    /** It opens sessions when it needs them. */
    public Analyzer(Engine engine) {
        this.engine = engine;
    }

    /** Begins an analysis in a session of this role, with the client's settings. */
    public Analysis begin(Engine.Copy copy, String role, Map<String, String> settings) throws IOException {
        Map<String, String> startup =
                Map.of("user", role, "database", copy.database(), Modes.PREFIX + "analysis", "on");
        String begin = settings.entrySet().stream()
                .map(setting -> "pg_catalog.set_config(%s, %s, true)"
                        .formatted(Sql.literal(setting.getKey()), Sql.literal(setting.getValue())))
                .collect(Collectors.joining(
                        ", ",
                        "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE; SELECT ",
                        "; SET LOCAL statement_timeout = '60s'"));
        while (true) {
            Backend kept = take(startup);
            Backend session = kept == null ? engine.open(startup) : kept;
            try {
                session.execute(kept == null ? KEEP_TEMPORARY_SCHEMA + begin : begin);
                return new Analysis(session, () -> keep(new Idle(startup, session)));
            } catch (IOException | SqlFailure e) {
                session.close();
                if (kept == null) {
                    throw e;
                }
            }
        }
    }

    private synchronized @Nullable Backend take(Map<String, String> startup) {
        Optional<Idle> found =
                idle.stream().filter(each -> each.startup.equals(startup)).findFirst();
        found.ifPresent(idle::remove);
        return found.map(Idle::session).orElse(null);
    }

    private synchronized void keep(Idle returned) {
        idle.addFirst(returned);
        if (idle.size() > IDLE_MAX) {
            idle.removeLast().session.close();
        }
    }
}
