package io.omnisql.router.execution;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.catalog.Refusal;
import io.omnisql.router.state.Prepared;
import io.omnisql.router.state.RangePlans;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.statement.QueryRelation;
import io.omnisql.router.statement.QueryRelation.Form;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Work;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Creates a table or a materialized view from a query. Group 1 runs the client's statement under its guards, and the other groups and the
 * history get a definition without rows. If the guards refuse the query, the table is created empty and filled by an INSERT across groups.
 */
final class CreateAs {
    /** The transaction has the lock for changes, so only its own statement adds to these. Thus the router need not resolve the name. */
    private static final String RELATIONS = """
            SELECT oid FROM pg_catalog.pg_class
            WHERE relkind IN ('r', 'm') AND relpersistence <> 't' AND relnamespace::pg_catalog.regnamespace::pg_catalog.text !~ '^(pg_|omnisql(_ranges)?$)'""";

    /** The schema, name and columns of the new relation, and whether another relation or type has the same name. */
    private static final String CREATED = """
            SELECT relnamespace::pg_catalog.regnamespace, pg_catalog.quote_ident(relname), pg_catalog.array_to_string(ARRAY(
                     SELECT pg_catalog.format('%%I %%s %%s', attname, pg_catalog.format_type(atttypid, atttypmod),
                                              'COLLATE ' || nullif(attcollation, typcollation)::pg_catalog.regcollation)
                     FROM pg_catalog.pg_attribute JOIN pg_catalog.pg_type t ON t.oid = atttypid
                     WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum), ', '),
                   EXISTS (SELECT FROM pg_catalog.pg_type WHERE typname = c.relname AND typrelid <> c.oid)
            FROM pg_catalog.pg_class c WHERE c.oid = ANY (ARRAY(%s EXCEPT SELECT pg_catalog.unnest($1::pg_catalog.oid[])))""".formatted(RELATIONS);

    private static final String UNFILLED = "omnisql_unfilled";
    private static final String DERIVED = RangePlans.PREFIX + "create";
    private static final String INSERTED = "INSERT 0 ";

    private final Dispatcher dispatcher;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;
    private final Direct direct;
    private final Everywhere everywhere;
    private final ReferenceWrites referenceWrites;

    CreateAs(
            Dispatcher dispatcher,
            SessionParameters settings,
            Channel client,
            Direct direct,
            Everywhere everywhere,
            ReferenceWrites referenceWrites) {
        this.dispatcher = dispatcher;
        this.settings = settings;
        this.blocks = dispatcher.blocks();
        this.client = client;
        this.direct = direct;
        this.everywhere = everywhere;
        this.referenceWrites = referenceWrites;
    }

    /** What the request creates from a query, if anything. */
    static Optional<QueryRelation> relationOf(Request request) {
        return QueryRelation.of(request.outline(), request.effective().sql());
    }

    /** Refuses EXPLAIN ANALYZE EXECUTE of a SELECT INTO, which no event trigger would see. */
    void checkExplained(Request explain) {
        Tokens all = Tokens.of(explain.statement().sql());
        Tokens run = all.from(QueryRelation.afterAnalyze(all));
        if (run.has(0, "execute")
                && relationOf(Request.simple(dispatcher.statement(Messages.raw(run.name(1)))))
                        .filter(relation -> relation.form() != Form.TEMPORARY_TABLE)
                        .isPresent()) {
            throw Sql.unsupported("the new table would reach only one group", "Explain the SELECT INTO itself.");
        }
    }

    /** The relation must not be temporary, and the session must have no shard key. */
    void run(Request original, QueryRelation relation) throws IOException {
        Prepared executed = relation.query().has(0, "execute")
                ? dispatcher.statement(Messages.raw(relation.query().name(1)))
                : original.executed();
        var request = new Request(original.statement(), original.parameters(), "", original.describes(), 0, executed);
        blocks.beginImplicit();
        var _ = blocks.transaction().change();
        String earlier = first().row("SELECT ARRAY(" + RELATIONS + ")").text(0);
        Optional<String> tag = runInFirstGroup(request);
        if (tag.isPresent()) { // IF NOT EXISTS may have created nothing.
            for (Row created : first().query(CREATED, earlier)) {
                repeatElsewhere(relation, created);
            }
        }
        String complete = tag.isPresent() ? tag.get() : runAcrossGroups(request, relation, earlier);
        client.write(Messages.message('C', Buffer.buffer(complete + '\0')));
    }

    /** Returns the command tag; none if the guards have refused the query. */
    private Optional<String> runInFirstGroup(Request request) throws IOException {
        return tagOf(() -> referenceWrites.run(
                request,
                () -> direct.tryInFirstGroup(
                        request, SessionParameters.with(settings.forServers(), Modes.CREATES, "on"))));
    }

    private void repeatElsewhere(QueryRelation relation, Row created) throws IOException {
        everywhere.repeatAfterFirstGroup(simple(
                relation.form() == Form.MATERIALIZED_VIEW
                        ? relation.withoutData()
                        : relation.definition("(" + created.text(2) + ")")));
    }

    private String runAcrossGroups(Request request, QueryRelation written, String earlier) throws IOException {
        if (written.form() == Form.MATERIALIZED_VIEW) {
            throw Sql.unsupported("a materialized view cannot use sharded tables", "Use CREATE TABLE AS.");
        }
        boolean executes = written.query().has(0, "execute");
        QueryRelation relation =
                executes ? written.withQuery(request.effective().sql()) : written;
        Tokens execute =
                executes ? written.query() : Tokens.of(request.statement().sql());
        List<Tokens> arguments = request.executed() == null || execute.size() == 2
                ? List.of()
                : execute.inside(2).split(",");
        // Arguments can have effects, so only the INSERT evaluates them.
        Request empty =
                derived(request, relation.withoutData(), Collections.nCopies(arguments.size(), Tokens.of("NULL")));
        String tag =
                runInFirstGroup(relation.hasData() ? empty.described() : empty).orElseThrow(Refusal::moved);
        Row created = first().row(CREATED, earlier);
        repeatElsewhere(relation, created);
        if (relation.hasData()) {
            return fill(request, relation, arguments, created);
        }
        return executes ? "SELECT 0" : tag; // PostgreSQL runs a prepared query even WITH NO DATA, for no rows.
    }

    /** The new table must not hide one that the query names, so it may have another name meanwhile. */
    private String fill(Request request, QueryRelation relation, List<Tokens> arguments, Row created)
            throws IOException {
        String schema = created.text(0);
        String name = created.text(1);
        String meanwhile = created.flag(3) ? UNFILLED : name;
        rename(schema, name, meanwhile);
        Request insert = derived(request, relation.insertInto(schema + "." + meanwhile), arguments);
        String tag = tagOf(() -> dispatcher.runData(insert)).orElseThrow();
        rename(schema, meanwhile, name);
        return tag.replace(INSERTED, "SELECT ");
    }

    private void rename(String schema, String from, String to) throws IOException {
        if (!from.equals(to)) {
            var _ = tagOf(() -> everywhere.run(simple("ALTER TABLE %s.%s RENAME TO %s".formatted(schema, from, to))));
        }
    }

    /** Another statement around the request's query. If that query was prepared, this one is too, and gets the arguments. */
    private Request derived(Request request, String sql, List<Tokens> arguments) throws IOException {
        String text = sql;
        Prepared executed = null;
        if (request.executed() != null) {
            Prepared.Description described = dispatcher.describe(requireNonNull(request.executed()));
            executed = Prepared.of(
                    DERIVED,
                    sql,
                    IntStream.rangeClosed(1, arguments.size())
                            .mapToObj(described::parameterType)
                            .toList());
            String list =
                    String.join(", ", arguments.stream().map(Tokens::toString).toList());
            text = "EXECUTE \"" + DERIVED + "\"" + (list.isEmpty() ? "" : "(" + list + ")");
        }
        Prepared statement = Prepared.of("", text, request.statement().types());
        return new Request(statement, request.parameters(), "", request.describes(), 0, executed);
    }

    private static Request simple(String sql) {
        return Request.simple(Prepared.of("", sql, List.of()));
    }

    private Optional<String> tagOf(Work statement) throws IOException {
        return client.withoutCompletion(statement).map(complete -> Messages.text(complete, Frames.HEADER_BYTES));
    }

    private Backend first() throws IOException {
        return blocks.transaction()
                .join(Layout.FIRST_GROUP, settings.forServers())
                .backend();
    }
}
