package io.omnisql.node.write;

import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.pgclient.BackendBuffer;
import io.omnisql.node.pgclient.FrontendBuffer;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.sql.ReplicatedStatement.Parameter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * Executes clients' statements one after the other in an open transaction, and collects PostgreSQL's answers. Used by one thread at a
 * time.
 */
final class WriteStatements {
    private static final byte[] UNNAMED = {};
    private static final String COPY = "COPY needs a connection of its own: use the SQL port";

    private final PostgresSession session;

    WriteStatements(PostgresSession session) {
        this.session = session;
    }

    /** Returns PostgreSQL's own messages. Closes the session and fails if the result is larger than {@code bytesMax}. */
    StatementResult execute(String sql, List<Parameter> parameters, List<Integer> resultFormats, long bytesMax)
            throws IOException {
        FrontendBuffer out = session.out();
        out.parse(UNNAMED, sql, parameters.stream().mapToInt(Parameter::type).toArray());
        int bind = out.bindStart(
                UNNAMED, parameters.stream().mapToInt(Parameter::format).toArray());
        parameters.forEach(parameter -> out.bindValue(parameter.value()));
        out.bindEnd(bind, resultFormats);
        out.describePortal().execute().sync();
        return answer(bytesMax);
    }

    private StatementResult answer(long bytesMax) throws IOException {
        var wire = new ByteArrayOutputStream();
        BackendBuffer in = session.in();
        String sqlState = null;
        while (session.next() != 'Z') {
            switch (in.type()) {
                case 'C', 'I', 'T', 'D', 'N' -> keep(in, wire);
                case 'E' -> {
                    sqlState = String.valueOf(in.errorField('C'));
                    keep(in, wire);
                }
                case 'G' -> session.out().copyFail(COPY);
                default -> {
                    // ParseComplete, BindComplete, NoData: they do not belong to the client's result.
                }
            }
            if (wire.size() > bytesMax) {
                session.close();
                throw new IOException("the result of a write is larger than " + bytesMax + " bytes");
            }
        }
        return new StatementResult(wire.toByteArray(), sqlState);
    }

    private static void keep(BackendBuffer in, ByteArrayOutputStream wire) {
        wire.write(in.array(), in.messageStart(), in.messageEnd() - in.messageStart());
    }
}
