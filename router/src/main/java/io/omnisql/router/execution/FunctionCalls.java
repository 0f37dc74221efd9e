package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.state.Prepared;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Types;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Row;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Executes the fast-path calls of one client. Each becomes {@code SELECT f($1, …)}, and so is routed and checked like that query. */
public final class FunctionCalls {
    /** Functions with a lower object id are built in, and never change. */
    private static final int FIRST_OWN = 16_384;

    private static final int KEPT_MAX = 32;
    private static final String FIND = """
            SELECT pg_catalog.format('%I.%I', nspname, proname), proargtypes, provariadic <> 0, prokind <> 'f' OR proretset, proname
            FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = pronamespace WHERE p.oid = $1""";

    private final Dispatcher dispatcher;
    private final Types types;
    private final Channel client;
    private final Map<Long, Prepared> builtIn = new HashMap<>();

    /** For the client of this dispatcher. */
    public FunctionCalls(Dispatcher dispatcher, Types types, Channel client) {
        this.dispatcher = dispatcher;
        this.types = types;
        this.client = client;
    }

    /** Answers a FunctionCall, up to its ReadyForQuery. */
    public void run(Buffer message) throws IOException {
        Prepared query = queryOf(message.getUnsignedInt(Frames.HEADER_BYTES));
        Parameters arguments = Parameters.ofFunctionCall(message);
        client.setInFunctionCall(true);
        try {
            dispatcher.run(new Request(query, arguments, "", false, 0, null), true);
        } finally {
            client.setInFunctionCall(false);
        }
        dispatcher.blocks().sync();
    }

    private Prepared queryOf(long function) throws IOException {
        Prepared query = builtIn.get(function);
        if (query == null) {
            query = find(function);
            if (function < FIRST_OWN && builtIn.size() < KEPT_MAX) {
                builtIn.put(function, query);
            }
        }
        return query;
    }

    private Prepared find(long function) throws IOException {
        Target holder = dispatcher.holderOfCatalogs(Prepared.of("", FIND, List.of()));
        Row found = holder.backend().query(FIND, Long.toString(function)).stream()
                .findAny()
                .orElseThrow(() -> new SqlFailure("42883", "function with OID " + function + " does not exist"));
        if (found.flag(3)) {
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot call function \"" + found.text(4) + "\" via fastpath interface");
        }
        List<Integer> declared = Stream.of(found.text(1).split(" ", -1))
                .filter(type -> !type.isEmpty())
                .map(type -> types.forClient(holder.site(), Integer.parseUnsignedInt(type)))
                .toList();
        String arguments = IntStream.rangeClosed(1, declared.size())
                .mapToObj(number -> (number == declared.size() && found.flag(2) ? "VARIADIC $" : "$") + number)
                .collect(Collectors.joining(", "));
        return Prepared.of("", "SELECT " + found.text(0) + "(" + arguments + ")", declared);
    }
}
