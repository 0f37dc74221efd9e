package io.omnisql.router.change;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.code.SchemaCode;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.commit.TwoPhaseCommit;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The changes of the schema in one transaction of a client. The client's sessions execute them; this records and commits them. */
public final class SchemaChange implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(SchemaChange.class);
    private static final long HISTORY_CHARACTERS_MAX = 16 << 20;

    /** What a rollback to a savepoint restores. */
    public record Mark(int steps, Layout layout) {}

    private final Catalog catalog;
    private final Engine engine;
    private final String login;
    private final Change change;
    private final List<HistoryEntry.Step> steps = new ArrayList<>();
    private long characters;
    private Layout layout;

    /** Waits for the lock for changes. */
    public SchemaChange(Catalog catalog, Engine engine, String login) throws IOException {
        this.catalog = catalog;
        this.engine = engine;
        this.login = login;
        this.change = Change.begin(catalog, Change.WAIT);
        this.layout = change.layout();
    }

    /** The groups and ranges so far. */
    public Layout layout() {
        return layout;
    }

    /** Notes a statement for the history. */
    public void add(HistoryEntry.Step step) {
        characters += step.sql().length();
        if (characters > HISTORY_CHARACTERS_MAX) {
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED, "the definitions of one transaction can have at most 16 MiB");
        }
        steps.add(step);
    }

    void addRanges(List<Range> ranges) {
        layout = layout.replacing(null, ranges);
    }

    /** The present state. */
    public Mark mark() {
        return new Mark(steps.size(), layout);
    }

    /** Returns to an earlier state; to the beginning for null. */
    public void rollBackTo(@Nullable Mark mark) {
        steps.subList(mark == null ? 0 : mark.steps, steps.size()).clear();
        layout = mark == null ? change.layout() : mark.layout;
    }

    /** The database for statements across groups, with the definitions so far. */
    public Engine.Copy copy() throws IOException {
        return steps.isEmpty() ? engine.copyFor(layout) : engine.copyWith(entry(), layout);
    }

    /** The rows of a query of the router's own catalogs, in a transaction that has run the definitions so far. */
    public List<Row> preview(String query) throws IOException {
        return engine.rehearse(entry(), change.layout().version(), session -> session.execute(query));
    }

    /** Reads the router's copy of the schema after the definitions up to a mark and one more statement, and rolls back. */
    <T> T tryAfter(Mark after, HistoryEntry.Step statement, Groups.Work<T> read) throws IOException {
        List<HistoryEntry.Step> tried = new ArrayList<>(steps.subList(0, after.steps));
        tried.add(statement);
        return engine.rehearse(
                new HistoryEntry(login, change.roles(), tried), change.layout().version(), read);
    }

    /** Commits the client's transactions with the history. Returns as {@link TwoPhaseCommit#run}. */
    public boolean commit(List<Participant> writers) throws IOException {
        HistoryEntry entry = steps.isEmpty() ? null : entry();
        if (entry != null) {
            rehearse(entry).checkTriggersSince(engine.code());
            NotNullNames.check(steps, catalog.groups(), engine);
        }
        boolean isComplete = change.commit(layout, entry, writers);
        try {
            engine.follow(catalog.refresh().version());
        } catch (IOException | SqlFailure e) {
            LOG.debugf("The router follows its own change later: cause=%s", e.getMessage());
        }
        return isComplete;
    }

    private HistoryEntry entry() {
        return new HistoryEntry(login, change.roles(), List.copyOf(steps));
    }

    /** An entry that cannot be replayed would stop all statements across groups. */
    private SchemaCode rehearse(HistoryEntry entry) throws IOException {
        try {
            return engine.rehearse(entry, change.layout().version(), SchemaCode::read);
        } catch (SqlFailure e) {
            throw new SqlFailure(
                    new SqlError(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "the routers cannot follow this change of the schema",
                            e.error().message(),
                            "Definitions cannot use the schemas omnisql and omnisql_ranges, or extensions that need a superuser."));
        }
    }

    @Override
    public void close() {
        change.close();
    }
}
