package io.omnisql.session.plan;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.sql.CodeObject;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.postgres.sql.StoredCode.Use;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import io.omnisql.session.request.RequestMemory;
import io.omnisql.session.request.RequestReader;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;

/** Requests, and the stored code that they name. */
final class Examples {
    static final ClientSettings DEFAULTS = ClientSettings.defaults(ReadLevel.LEADER, Duration.ofSeconds(1));
    static final StoredCode CODE = new StoredCode(List.of(
            code(Use.CALL, "add_job", "INSERT INTO job DEFAULT VALUES"),
            code(Use.CALL, "reads", "SELECT count(*) FROM job"),
            code(Use.CALL, "dynamic", "BEGIN EXECUTE text; END"),
            code(Use.ANY, "adding", "add_job(")));

    private Examples() {}

    static Request request(String sql) {
        return request(FrontendMessage.query(sql));
    }

    static Request request(Buffer messages) {
        var memory = new MemoryBudget(1 << 20).open();
        var reader = new RequestReader(new PreparedStatements(memory), new RequestMemory(memory, false), DEFAULTS);
        reader.add(messages);
        return requireNonNull(reader.next(Dialect.STANDARD));
    }

    /** A part that runs this statement by the extended protocol, and ends with that message. */
    static Request part(String sql, Buffer last) {
        return request(FrontendMessage.run(sql, List.of()).appendBuffer(last));
    }

    private static CodeObject code(Use use, String name, String source) {
        var object = new CodeObject.Builder();
        object.addCode(new CodeObject.Access(use, "", name), source);
        return object.build();
    }
}
