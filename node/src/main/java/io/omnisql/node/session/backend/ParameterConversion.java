package io.omnisql.node.session.backend;

import io.omnisql.node.session.backend.RequestContent.Call;
import io.omnisql.node.session.backend.RequestContent.Text;
import io.omnisql.node.session.backend.RequestContent.Value;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.SqlFailure;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lets PostgreSQL bring the parameters of a request into one form, whichever form the driver has chosen. It converts only built-in types, so
 * no code of a client runs. It needs no exchange if all values are strings or simple binary values of a declared type. Event loop only.
 */
final class ParameterConversion {
    private static final int TEXT = 25;
    private static final int COLUMNS_MAX = 1_000;

    /** No type, and the type unknown. */
    private static final Set<Integer> UNDECLARED = Set.of(0, 705);

    /** text and varchar have the same bytes in both formats. */
    private static final Set<Integer> STRINGS = Set.of(TEXT, 1043);

    /** bool, bytea, the integers, the floats and uuid have one binary form for each value. */
    private static final Set<Integer> SIMPLE = Set.of(16, 17, 20, 21, 23, 700, 701, 2950);

    /** The classes of SQLSTATEs for cancelling, timeouts and conflicts. */
    private static final Pattern INTERRUPTION = Pattern.compile("(40|55|57)...");

    private final RequestContent content;
    private final List<Call> calls;
    private final Function<Buffer, Future<Answer>> target;
    private final Map<Text, Buffer> descriptions = new HashMap<>();

    /** @param target runs a script outside a transaction block */
    ParameterConversion(RequestContent content, Function<Buffer, Future<Answer>> target) {
        this.content = content;
        this.calls = content.calls();
        this.target = target;
    }

    /**
     * Returns the request's digests. If PostgreSQL cannot convert the values, for example because the request first creates their table,
     * they match only the same form. Fails if the target is lost, or with {@link SqlFailure} if a script is interrupted.
     */
    Future<Fingerprint.Digests> digests() {
        byte[] asSent = content.digest(call -> call.values);
        return describe()
                .compose(isDescribed -> isDescribed ? convert() : Future.succeededFuture(asSent))
                .map(converted -> new Fingerprint.Digests(asSent, converted == null ? asSent : converted));
    }

    private Future<Boolean> describe() {
        List<Text> texts = calls.stream()
                .filter(call -> call.values.stream()
                        .anyMatch(value -> value.bytes() != null && UNDECLARED.contains(value.type())))
                .map(call -> call.text)
                .distinct()
                .toList();
        if (texts.isEmpty()) {
            return Future.succeededFuture(true);
        }
        var script = new Script();
        texts.forEach(text -> script.prepare(text.sql, text.types).describe());
        return target.apply(script.end()).map(answer -> {
            if (!hasSucceeded(answer)) {
                return false;
            }
            Iterator<Buffer> found = answer.all('t').iterator();
            texts.forEach(text -> descriptions.put(text, found.next()));
            return true;
        });
    }

    private Future<byte @Nullable []> convert() {
        Map<Call, List<Value>> typed = new HashMap<>();
        List<Value> due = new ArrayList<>();
        for (Call call : calls) {
            List<Value> values = IntStream.range(0, call.values.size())
                    .mapToObj(index -> typed(call, index))
                    .toList();
            typed.put(call, values);
            values.stream().filter(ParameterConversion::isDue).forEach(due::add);
        }
        Future<Answer> answered =
                due.isEmpty() ? Future.succeededFuture(new Answer(List.of(), false)) : target.apply(script(due));
        return answered.map(answer -> {
            if (!hasSucceeded(answer)) {
                return null;
            }
            List<byte @Nullable []> returned = new ArrayList<>();
            answer.rows().forEach(returned::addAll);
            Iterator<byte @Nullable []> binary = returned.iterator();
            Map<Call, List<Value>> converted = new HashMap<>();
            for (Call call : calls) {
                converted.put(
                        call,
                        typed.getOrDefault(call, List.of()).stream()
                                .map(value -> isDue(value) ? new Value(value.type(), true, binary.next()) : value)
                                .toList());
            }
            return content.digest(call -> converted.getOrDefault(call, List.of()));
        });
    }

    private Value typed(Call call, int index) {
        Value value = call.values.get(index);
        Buffer description = descriptions.get(call.text);
        int at = Frames.HEADER_BYTES + Short.BYTES + index * Integer.BYTES;
        int type = description == null || at >= description.length() ? value.type() : description.getInt(at);
        return STRINGS.contains(type)
                ? new Value(TEXT, true, value.bytes())
                : new Value(type, value.isBinary(), value.bytes());
    }

    private static boolean isDue(Value value) {
        return value.bytes() != null
                && value.type() != RequestContent.USER_TYPE
                && value.type() != TEXT
                && !(value.isBinary() && SIMPLE.contains(value.type()));
    }

    private static Buffer script(List<Value> values) {
        var script = new Script();
        for (int from = 0; from < values.size(); from += COLUMNS_MAX) {
            List<Value> row = values.subList(from, Math.min(from + COLUMNS_MAX, values.size()));
            script.prepareEcho(row.stream().map(Value::type).toList())
                    .execute(
                            row.stream().map(value -> value.isBinary() ? 1 : 0).toList(),
                            row.stream().<byte @Nullable []>map(Value::bytes).toList(),
                            FrontendMessage.BINARY);
        }
        return script.end();
    }

    /** Other errors are the request's own, which it reports itself if they are real. */
    private static boolean hasSucceeded(Answer answer) {
        Buffer error = answer.error();
        if (error != null
                && INTERRUPTION.matcher(BackendMessage.sqlState(error)).matches()) {
            throw new SqlFailure(BackendMessage.toError(error));
        }
        return error == null && !answer.isCut();
    }
}
