package io.omnisql.router.transaction;

import static java.util.Objects.requireNonNullElseGet;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.code.Clock;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.SchemaCode;
import io.omnisql.router.code.StoredTimes;
import io.omnisql.router.code.StoredTimes.Place;
import io.omnisql.router.state.FixedTime;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.TimeCalls;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Memory;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives the client's own calls of {@code now()} one value, although each server begins its part of the transaction at another time. The first
 * statement with such a call decides whose time that is. In any other server, a constant takes the place of the calls.
 */
public final class TransactionTime {
    /** The time of a session's transaction, for {@link #parse}. */
    static final String NOW = "EXTRACT(epoch FROM pg_catalog.now())";

    /** postgres_fdw repeats the error of a group without its fields. */
    private static final Pattern VIOLATED_CHECK =
            Pattern.compile("(?s)new row for relation .* violates check constraint \"(.*)\"");

    /** A text is copied this often on its way. */
    private static final int COPIES = 4;

    private static final String IS_BUILT_IN = """
            SELECT pg_catalog.to_regprocedure($1) OPERATOR(pg_catalog.=) pg_catalog.to_regprocedure(pg_catalog.concat('pg_catalog.', $1))""";

    /** Whether the checks with a name take the time, and whether they have two times. The ids are those of {@link TimeCalls#FUNCTIONS}. */
    private static final String CHECKS = """
            SELECT coalesce(bool_or(conbin::text ~ 'SQLVALUEFUNCTION|:funcid (1299|2647) '), true),
                   coalesce(bool_or((SELECT count(*) > 1 FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
                                     WHERE attrelid = conrelid AND attnum = ANY (conkey) AND typcategory = 'D')), true)
            FROM pg_constraint WHERE conname = $1 AND contype = 'c'""";

    private final Shared shared;
    private final Transaction transaction;

    /** When the client has begun its block in the control session. */
    private final Instant start;

    private final StoredTimes stored = new StoredTimes();

    /** The servers in which stored code may have taken the time, with the first such time of each. */
    private final SequencedMap<Site, Clock> taken = new LinkedHashMap<>();

    /** Those that have run the client's statements. */
    private final Set<Site> used = new HashSet<>();

    /** Whether one of those statements may have got a time that {@code now()} must not exceed. */
    private boolean hasReadClock;

    /** The times of the groups that another server has needed. */
    private final Map<Integer, Instant> ofGroups = new HashMap<>();

    /** Null until the client has called for the time. */
    private @Nullable Clock chosen;

    TransactionTime(Shared shared, Transaction transaction, Instant start) {
        this.shared = shared;
        this.transaction = transaction;
        this.start = start;
    }

    static Instant parse(String seconds) {
        return Instant.EPOCH.plus(new BigDecimal(seconds).movePointRight(6).longValue(), ChronoUnit.MICROS);
    }

    static Instant of(Backend session) throws IOException {
        return parse(session.execute("SELECT " + NOW).getFirst().text(0));
    }

    /** Whether a statement's own text may ask for the time. */
    public static boolean isAskedBy(Reach reach) {
        return StoredTimes.isTakenInText(reach) || reach.hasInStatement(Feature.DATE);
    }

    /**
     * Runs a request in a session that is in the transaction. Throws 0A000 after the run if it may have compared the times of two servers, so
     * the caller must take its answer back.
     */
    public void run(Request request, Reach reach, Target target, FixedTime.Execution execution) throws IOException {
        if ((isAskedBy(reach) || stored.concerns(reach)) && !FixedTime.isOnlyStored(request)) {
            runWithTime(request, reach, target, execution);
        } else {
            execution.run(request);
        }
        noteUse(target.site(), reach);
    }

    private void noteUse(Site site, Reach reach) {
        used.add(site);
        hasReadClock |= reach.has(Feature.CLOCK);
    }

    private void runWithTime(Request request, Reach reach, Target target, FixedTime.Execution execution)
            throws IOException {
        var server = new Place(target.site(), clockOf(target));
        boolean isTaken =
                StoredTimes.isTakenInCalls(reach) || (target.isInGroup() && StoredTimes.isTakenInTriggers(reach));
        FixedTime calls = callsOf(request, reach, target, server);
        Clock clock = calls == null ? server.clock() : requireNonNullElseGet(chosen, () -> choose(server, isTaken));
        try {
            if (calls != null && !clock.equals(server.clock())) {
                calls.checkStrings(reach);
                runFixed(calls, timeOf(clock), execution);
            } else if (calls != null && !target.isInGroup() && calls.isUpsert()) {
                runFixed(calls, timeOf(clock), execution);
            } else {
                execution.run(request);
            }
        } catch (Rejected e) {
            boolean mayHaveTwoTimes = !clock.equals(server.clock())
                    || taken.values().stream().anyMatch(other -> !other.equals(server.clock()))
                    || (isTaken && !target.isInGroup());
            throw mayHaveTwoTimes ? explained(e, target, isTaken || taken.containsKey(server.site())) : e;
        }
        chosen = calls == null ? chosen : clock;
        follow(request, reach, clock, server);
    }

    /** Null if it has none, or if the group has the transaction's time anyway. */
    private @Nullable FixedTime callsOf(Request request, Reach reach, Target target, Place server) throws IOException {
        if (!isAskedBy(reach) || (target.isInGroup() && server.clock().equals(chosen))) {
            return null;
        }
        var calls = new FixedTime(request, hiddenFunctions(reach.code(), target.backend()));
        return calls.count() == 0 ? null : calls;
    }

    private Clock clockOf(Target target) throws IOException {
        if (target.isInGroup()) {
            return new Clock.OfGroup(target.group());
        }
        return new Clock.OfRouter(target.site().equals(Targets.CONTROL) ? start : of(target.backend()));
    }

    /** Stored code can only have the time of its server. So the client gets such a time where that keeps the two equal. */
    private Clock choose(Place server, boolean isTakenNow) {
        boolean isFirst = Set.of(server.site()).containsAll(used);
        if (!isFirst && hasReadClock) {
            return new Clock.OfRouter(start);
        }
        if (isTakenNow || server.clock().equals(taken.get(server.site()))) {
            return server.clock();
        }
        if (!taken.isEmpty()) {
            return taken.firstEntry().getValue();
        }
        return isFirst ? server.clock() : new Clock.OfRouter(start);
    }

    private Instant timeOf(Clock clock) throws IOException {
        return switch (clock) {
            case Clock.OfRouter(Instant time) -> time;
            case Clock.OfGroup(int number) -> {
                Instant known = ofGroups.get(number);
                Instant time = known == null ? of(transaction.sessionIn(number)) : known;
                ofGroups.put(number, time);
                yield time;
            }
        };
    }

    /** A client's function hides the built-in one only if the search path has its schema before pg_catalog. */
    private static Set<String> hiddenFunctions(SchemaCode code, Backend session) throws IOException {
        Set<String> hidden = new HashSet<>();
        for (String name : TimeCalls.FUNCTIONS) {
            if (code.hasFunction(name) && !session.row(IS_BUILT_IN, name + "()").flag(0)) {
                hidden.add(name);
            }
        }
        return hidden;
    }

    private void runFixed(FixedTime calls, Instant time, FixedTime.Execution execution) throws IOException {
        Memory.Account memory = shared.memory().new Account();
        try {
            if (!memory.set(COPIES * calls.bytesMax())) {
                throw new SqlFailure(Errors.TOO_LARGE);
            }
            calls.run(time, execution);
        } finally {
            memory.set(0);
        }
    }

    /** A check such as {@code updated_at >= created_at} can fail only because the row has the times of two servers. */
    private RuntimeException explained(Rejected rejected, Target target, boolean isTaken) {
        Matcher violated = VIOLATED_CHECK.matcher(rejected.error().message());
        if (!violated.matches() || transaction.groups().isEmpty()) {
            return rejected;
        }
        String name = violated.group(1);
        int group = target.isInGroup() ? target.group() : transaction.groups().getFirst();
        Row found = shared.groups().ask(group, system -> system.row(CHECKS, name));
        return found.flag(0) || (isTaken && found.flag(1))
                ? StoredTimes.refusal("the violated check " + name, "that of another server")
                : rejected;
    }

    /** Notes a statement without own calls that these groups have run, each for its own rows. */
    public void followInGroups(Request request, Reach reach, Collection<Integer> groups) {
        for (int group : groups) {
            Place place = placeOf(group);
            if (stored.concerns(reach)) {
                follow(request, reach, place.clock(), place);
            }
            noteUse(place.site(), reach);
        }
    }

    /** Notes DDL that all groups have run. Throws 0A000 if it may have compared the times of two servers. */
    public void followDefinition(Request request) {
        if (!request.outline().has(0, "alter")) {
            return;
        }
        Tokens all = Tokens.of(request.statement().sql());
        if (all.count("rename") > 0) {
            stored.forgetNames();
        } else if (all.has(1, "table") && all.count("add") + all.count("using") > 0) {
            Reach reach = shared.engine().code().reachOf(request.statement().sql());
            if (StoredTimes.isTakenInText(reach)) {
                stored.followAlter(reach, request.statement().text(), all.count("using") > 0, placesOfGroups());
                placesOfGroups().forEach(this::noteTaken);
            }
        }
    }

    private List<Place> placesOfGroups() {
        return transaction.groups().stream().map(TransactionTime::placeOf).toList();
    }

    private void follow(Request request, Reach reach, Clock ofText, Place server) {
        List<Place> groups = server.site() instanceof Site.Group ? List.of(server) : placesOfGroups();
        if (StoredTimes.isTakenInCalls(reach) || (chosen == null && StoredTimes.isTakenInText(reach))) {
            noteTaken(server);
        }
        if (StoredTimes.isTakenInTriggers(reach)) {
            groups.forEach(this::noteTaken);
        }
        String text = request.statement().text()
                + (request.executed() == null ? "" : request.effective().text());
        stored.follow(reach, text, ofText, server, groups);
    }

    private void noteTaken(Place place) {
        taken.putIfAbsent(place.site(), place.clock());
    }

    private static Place placeOf(int group) {
        return new Place(new Site.Group(group), new Clock.OfGroup(group));
    }
}
