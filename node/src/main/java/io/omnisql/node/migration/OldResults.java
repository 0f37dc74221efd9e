package io.omnisql.node.migration;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.protocol.Frames;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Copies the results that the old release has kept for repetitions of writes with an idempotency key. */
final class OldResults {
    private static final int REQUEST_ID_BYTES = 3 * Long.BYTES;
    private static final byte OWN_RESULT = 1;
    private static final byte NOT_KEPT = 2;

    /** Today's results have no notices. */
    private static final String KEPT_MESSAGES = "TDCI";

    /** A row has the results of consecutive slots. */
    private static final String ROWS_WITH_KEYS = """
            DECLARE requests CURSOR FOR SELECT slot_from, encode(packed, 'hex') FROM omnisql.requests r
            WHERE EXISTS (SELECT FROM pg_temp.old_keys k WHERE k.slot >= r.slot_from AND k.slot < r.slot_until)""";

    private static final String STORE = """
            UPDATE pg_omnisql.idempotency_keys stored SET result = decode(kept.result, 'hex')
            FROM unnest(string_to_array($2, ',')) WITH ORDINALITY AS kept (result, number)
            JOIN pg_temp.old_keys k ON k.slot = $1::bigint + kept.number - 1
            WHERE stored.role = 0 AND stored.key = k.key""";

    private OldResults() {}

    /** Must follow keep-idempotency-keys.sql in its transaction. */
    static void copy(PostgresSession session) throws IOException {
        session.execute(ROWS_WITH_KEYS);
        for (var rows = next(session); !rows.isEmpty(); rows = next(session)) {
            var results = new StringJoiner(",");
            for (Buffer result : decode(HexFormat.of().parseHex(String.valueOf(rows.getFirst()[1])))) {
                results.add(HexFormat.of().formatHex(result.getBytes()));
            }
            var _ = session.rows(STORE, rows.getFirst()[0], results.toString());
        }
        session.execute("CLOSE requests");
    }

    private static List<@Nullable String[]> next(PostgresSession session) throws IOException {
        return session.execute("FETCH requests");
    }

    /** Each slot has a request id and a byte that says whether a result follows, the one before counts again, or none was kept. */
    private static List<Buffer> decode(byte[] row) {
        List<Buffer> results = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(row);
        Buffer last = Buffer.buffer();
        while (in.hasRemaining()) {
            byte kind = in.position(in.position() + REQUEST_ID_BYTES).get();
            if (kind == OWN_RESULT) {
                last = readResult(in);
            }
            results.add(kind == NOT_KEPT ? Buffer.buffer() : last);
        }
        return results;
    }

    /** Each statement has a SQLSTATE and PostgreSQL's messages. */
    private static Buffer readResult(ByteBuffer in) {
        Buffer result = Buffer.buffer();
        for (int statements = Short.toUnsignedInt(in.getShort()); statements > 0; statements--) {
            int sqlStateBytes = in.get();
            var messages = new byte[in.position(in.position() + sqlStateBytes).getInt()];
            in.get(messages);
            Frames frames = Frames.of(Buffer.buffer(messages));
            while (frames.next(Integer.MAX_VALUE)) {
                if (KEPT_MESSAGES.indexOf(frames.type()) >= 0) {
                    result.appendBuffer(frames.bytes());
                }
            }
        }
        return result;
    }
}
