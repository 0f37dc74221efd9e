package io.omnisql.session.execution;

import io.omnisql.admin.SessionQuery.Signal;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.Request;
import io.omnisql.session.state.LastStatement;
import io.vertx.core.buffer.Buffer;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request that only calls pg_cancel_backend or pg_terminate_backend with a constant or a parameter. Drivers send that with the process id
 * of a login. An id that a query computes comes from PostgreSQL, and means a process.
 */
record SignalCall(Signal signal, int processId) {
    private static final Set<String> FUNCTIONS = Set.of("pg_cancel_backend", "pg_terminate_backend");

    /** The tokens, with a space after each. */
    private static final Pattern FORM =
            Pattern.compile("select (?:\\* from )?(?:pg_catalog \\. )?pg_(?<signal>cancel|terminate)_backend \\( "
                    + "(?:cast \\( |\\( )?(?:'?(?<constant>\\d{1,10})|\\$ (?<parameter>\\d)) (?:as \\w+ )?(?:\\) )?(?:: : \\w+ )?"
                    + "(?:, [^(),]+)?\\) (?:as )?(?:\\w+ )?(?:; )?");

    /** Null for any other request. */
    static @Nullable SignalCall in(Request request, LastStatement last) {
        Statement only = last.only();
        if (only == null
                || request.executed().size() != 1
                || Collections.disjoint(only.routines(), FUNCTIONS)
                || !only.routines().equals(request.executed().getFirst().routines())) {
            return null;
        }
        Matcher form = FORM.matcher(String.join(" ", last.tokens()) + " ");
        if (!form.matches()) {
            return null;
        }
        String constant = form.group("constant");
        String value = constant != null ? constant : parameter(request, Integer.parseInt(form.group("parameter")));
        boolean isProcessId = value.matches("\\d{1,10}") && Long.parseLong(value) <= Integer.MAX_VALUE;
        return isProcessId
                ? new SignalCall(
                        form.group("signal").equals("cancel") ? Signal.CANCEL : Signal.TERMINATE,
                        Integer.parseInt(value))
                : null;
    }

    /** The number as a text; empty if the request has none. */
    private static String parameter(Request request, int number) {
        List<Message> binds = request.messages().stream()
                .filter(message -> message.type() == 'B')
                .toList();
        try {
            return binds.size() == 1 ? parameter(binds.getFirst().bytes(), number) : "";
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            return ""; // PostgreSQL refuses it.
        }
    }

    private static String parameter(Buffer bind, int number) {
        int at = Frames.HEADER_BYTES;
        at += Messages.text(bind, at).length() + 1;
        at += Messages.text(bind, at).length() + 1;
        int formats = bind.getUnsignedShort(at);
        boolean isBinary = formats > 0 && bind.getShort(at + Short.BYTES * Math.min(formats, number)) != 0;
        at += Short.BYTES * (formats + 2);
        for (int skipped = 1; skipped < number; skipped++) {
            at += Integer.BYTES + Math.max(0, bind.getInt(at));
        }
        int length = bind.getInt(at);
        if (length <= 0 || length > 2 * Long.BYTES) {
            return "";
        }
        byte[] value = bind.getBytes(at + Integer.BYTES, at + Integer.BYTES + length);
        return isBinary ? new BigInteger(value).toString() : new String(value, StandardCharsets.ISO_8859_1).strip();
    }
}
