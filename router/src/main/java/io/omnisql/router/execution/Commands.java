package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.change.RestorePoint;
import io.omnisql.router.change.SchemaChange;
import io.omnisql.router.change.TableSharding;
import io.omnisql.router.reference.ReferenceTables;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.Services;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The procedures in the schema {@code omnisql}. The control session evaluates their arguments, and the router does the work. */
final class Commands {
    private static final String OWNS_DATABASE = """
            SELECT pg_catalog.pg_has_role(datdba, 'USAGE') FROM pg_catalog.pg_database
            WHERE datname OPERATOR(pg_catalog.=) pg_catalog.current_database()""";

    private final Services services;
    private final Targets targets;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;
    private final Everywhere everywhere;

    Commands(
            Services services,
            Targets targets,
            SessionParameters settings,
            Blocks blocks,
            Channel client,
            Everywhere everywhere) {
        this.services = services;
        this.targets = targets;
        this.settings = settings;
        this.blocks = blocks;
        this.client = client;
        this.everywhere = everywhere;
    }

    void run(Request request) throws IOException {
        long start = client.position();
        List<ErrorFields> calls = new ArrayList<>();
        targets.control().run(request, notice -> !calls.add(ErrorFields.of(notice)));
        try {
            for (ErrorFields call : calls) {
                if ("omnisql_command".equals(call.byCode().get('s'))) {
                    @Nullable String[] arguments = Json.read(call.message(), String[].class);
                    run(call.byCode().getOrDefault('t', ""), new Row(Arrays.<@Nullable String>asList(arguments)));
                }
            }
        } catch (IOException | RuntimeException e) {
            client.takeBack(start);
            throw e;
        }
    }

    private void run(String name, Row arguments) throws IOException {
        if (name.endsWith("_table")) {
            distribute(name, arguments);
            return;
        }
        if (blocks.isOpen()) {
            throw new SqlFailure("25001", "omnisql." + name + " cannot run inside a transaction block");
        }
        if (name.endsWith("_range")) {
            long distribution = distributionOf(required(arguments, 0));
            if (name.equals("split_range")) {
                services.ranges().split(distribution, required(arguments, 1));
            } else {
                services.ranges().move(distribution, required(arguments, 1), number(arguments, 2));
            }
            return;
        }
        if (!firstGroup().execute(OWNS_DATABASE).getFirst().flag(0)) {
            throw new SqlFailure(SqlState.INSUFFICIENT_PRIVILEGE, "must be owner of database " + Names.DATABASE);
        }
        switch (name) {
            case "rebalance" -> services.ranges().rebalance();
            case "remove_group" -> services.membership().remove(number(arguments, 0));
            case "create_restore_point" -> RestorePoint.create(services.catalog(), required(arguments, 0));
            default -> throw new SqlFailure("42883", "procedure omnisql." + name + " does not exist");
        }
    }

    private void distribute(String name, Row arguments) throws IOException {
        String table = required(arguments, 0);
        settings.checkExactText();
        blocks.atomically(null, transaction -> {
            if (transaction.keepsSnapshot()) {
                throw Sql.unsupported(
                        name + " would lose the rows that were written after the transaction's snapshot",
                        "Call it alone, or in a READ COMMITTED transaction.");
            }
            SchemaChange change = transaction.change();
            Map<Integer, Backend> sessions = new TreeMap<>();
            everywhere
                    .join(transaction, change.layout())
                    .forEach((group, target) -> sessions.put(group, target.backend()));
            var references = new ReferenceTables(services.catalog().groups(), sessions, change::add);
            switch (name) {
                case "share_table" -> ReferenceWrites.announce(references.share(table), client);
                case "unshare_table" -> references.unshare(table);
                default -> {
                    String key = required(arguments, 1);
                    ReferenceWrites.announce(references.prepareSharding(table), client);
                    new TableSharding(services.catalog().groups(), change, sessions)
                            .run(table, key, optional(arguments, 2), optional(arguments, 3));
                }
            }
        });
    }

    private long distributionOf(String table) throws IOException {
        List<Row> found = firstGroup().query("SELECT * FROM omnisql.distribution_of($1)", table);
        if (found.isEmpty()) {
            throw new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "table " + table + " is not sharded");
        }
        if (!found.getFirst().flag(2)) {
            throw new SqlFailure(SqlState.INSUFFICIENT_PRIVILEGE, "must be owner of table " + table);
        }
        return found.getFirst().number(0);
    }

    private Backend firstGroup() throws IOException {
        Target target = targets.group(Layout.FIRST_GROUP);
        target.settings().apply(settings.forServers());
        return target.backend();
    }

    private static @Nullable String optional(Row arguments, int position) {
        return position < arguments.values().size() ? arguments.optional(position) : null;
    }

    private static String required(Row arguments, int position) {
        String value = optional(arguments, position);
        if (value == null) {
            throw new SqlFailure("22004", "argument " + (position + 1) + " must not be NULL");
        }
        return value;
    }

    private static int number(Row arguments, int position) {
        String value = required(arguments, position);
        if (!value.matches("\\d{1,9}")) {
            throw new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "there is no group " + value);
        }
        return Integer.parseInt(value);
    }
}
