package io.omnisql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.omnisql.node.Fuzzer;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.login.ScramExchange;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import io.omnisql.session.request.RequestMemory;
import io.omnisql.session.request.RequestReader;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any bytes of a client are read, or refused with an SQL error. The first byte of an input selects the parser. */
@Tag("long")
public class ClientMessagesFuzzTest {
    private static final ClientSettings DEFAULTS = ClientSettings.defaults(ReadLevel.LEADER, Duration.ofSeconds(1));
    private static final ScramVerifier VERIFIER = ScramVerifier.mock(new byte[32], "app");
    private static final List<Dialect> DIALECTS = List.of(Dialect.STANDARD, new Dialect(true, "SJIS"));

    private enum Parser {
        STARTUP,
        PASSWORD,
        REQUESTS,
        SQL;

        byte[] input(Buffer bytes) {
            return Buffer.buffer()
                    .appendByte((byte) List.of(values()).indexOf(this))
                    .appendBuffer(bytes)
                    .getBytes();
        }
    }

    @Test
    void fuzzerFindsNothing(@TempDir Path corpus) throws IOException {
        List<byte[]> examples = new ArrayList<>();
        Buffer startup = new StartupMessage(
                        StartupPacket.VERSION, Map.of("user", "app", "options", "-c omnisql.timeout=1.5s --a=b\\ c"))
                .encode();
        examples.add(Parser.STARTUP.input(startup.slice(Integer.BYTES, startup.length())));
        examples.add(Parser.PASSWORD.input(
                Messages.message('p', Buffer.buffer("SCRAM-SHA-256\0").appendInt(-1))
                        .appendBuffer(Messages.message('p', Buffer.buffer("n,,n=,r=nonce")))
                        .appendBuffer(Messages.message('p', Buffer.buffer("c=biws,r=nonce,p=AAAA")))));
        for (String sql : List.of(
                "/* omnisql: read_level=local max_staleness=2s not_before=7 */ SELECT E'a\\'', $t$;$t$, \"b\" -- c",
                "PREPARE p AS UPDATE t SET a = set_config('app.x', $1, true); EXECUTE p(1); DEALLOCATE PREPARE p",
                "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END; COMMIT AND CHAIN",
                "SHOW omnisql.*")) {
            examples.add(Parser.SQL.input(Buffer.buffer(sql)));
            examples.add(Parser.REQUESTS.input(FrontendMessage.run(sql, List.of("1"))
                    .appendBuffer(FrontendMessage.close('S', ""))
                    .appendBuffer(FrontendMessage.SYNC)
                    .appendBuffer(FrontendMessage.query(sql))));
        }

        Fuzzer.assertNoFinding(getClass(), corpus, examples);
    }

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length <= Integer.BYTES) {
            return;
        }
        Buffer bytes = Buffer.buffer(input).getBuffer(1, input.length);
        try {
            switch (Parser.values()[Math.floorMod(input[0], Parser.values().length)]) {
                case STARTUP -> readStartup(bytes);
                case PASSWORD -> readPassword(bytes);
                case REQUESTS -> assertEquals(executed(bytes, bytes.length()), executed(bytes, 3));
                case SQL -> readSql(bytes.getBytes());
            }
        } catch (SqlFailure refused) {
            assertEquals(5, refused.error().sqlState().length());
        }
    }

    private static void readStartup(Buffer packet) {
        if (StartupPacket.decode(packet) instanceof StartupMessage message) {
            var _ = Startup.negotiation(message);
            Startup startup = Startup.of(message.parameters(), DEFAULTS);
            assertEquals(startup, Startup.of(startup.parameters(), DEFAULTS));
        }
    }

    private static void readPassword(Buffer messages) {
        var exchange = new ScramExchange(VERIFIER, null);
        for (Frames frames = Frames.of(messages); frames.next() && frames.isLast(); ) {
            assertFalse(
                    exchange.take(frames.type(), Messages.body(frames.bytes()))
                            instanceof ScramExchange.Verdict.Proven);
        }
    }

    private static void readSql(byte[] sql) {
        assertEquals(
                Classifier.split(sql, Integer.MAX_VALUE).isEmpty(),
                Classifier.classify(sql, Dialect.STANDARD).isEmpty());
        for (Dialect dialect : DIALECTS) {
            for (Statement statement : Classifier.classify(sql, dialect)) {
                statement.hints().forEach((name, value) -> {
                    var _ = DEFAULTS.with(name, value, DEFAULTS);
                });
            }
        }
    }

    /** The statements up to the end of the last complete request, if the bytes arrive in pieces of this size. */
    private static List<Statement> executed(Buffer bytes, int pieceBytes) {
        var memory = new MemoryBudget(4 << 20).open();
        var reader = new RequestReader(new PreparedStatements(memory), new RequestMemory(memory, false), DEFAULTS);
        List<Statement> statements = new ArrayList<>();
        int complete = 0;
        try {
            for (int at = 0; at < bytes.length(); at += pieceBytes) {
                reader.add(bytes.getBuffer(at, Math.min(bytes.length(), at + pieceBytes)));
                for (Request part = reader.next(Dialect.STANDARD); part != null; part = reader.next(Dialect.STANDARD)) {
                    statements.addAll(part.executed());
                    complete = part.isComplete() ? statements.size() : complete;
                }
            }
        } catch (ProtocolViolation refused) {
            // The session ends here.
        }
        return statements.subList(0, complete);
    }
}
