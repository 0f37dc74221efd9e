package io.omnisql.node.session.backend;

import io.omnisql.node.session.leader.Control;
import io.omnisql.node.session.routing.Prepared;
import io.omnisql.node.session.routing.Site;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends an idle target the differences between its state and the session's. */
final class StateCopy {
    /** The value NULL resets the setting. */
    private static final String SET =
            "SELECT pg_catalog.set_config(pg_catalog.convert_from($1, 'UTF8'), pg_catalog.convert_from($2, 'UTF8'), false)";

    private static final List<String> ROLES = List.of(SessionProbe.AUTHORIZATION, SessionProbe.ROLE);

    /** Follows each definition. PostgreSQL answers it only if the definition has succeeded. */
    private static final Buffer CONFIRMATION = FrontendMessage.parse("omnisql:copied", "", List.of())
            .appendBuffer(FrontendMessage.describe('S', "omnisql:copied"))
            .appendBuffer(FrontendMessage.close('S', "omnisql:copied"));

    private StateCopy() {}

    static Future<Void> settings(Target target, Map<String, String> wanted, Duration limit) {
        Map<String, String> present = target.settings();
        if (present.equals(wanted)) {
            return Future.succeededFuture();
        }
        return apply(
                target, addDifferences(Script.readCommitted(), present, wanted).end(), wanted, limit);
    }

    /**
     * Takes a target back to the settings of its start, whatever the node knows of them, and then sets the wanted ones. It also closes
     * all prepared statements but those of which the next client has the same.
     */
    static Future<Void> reset(
            Target target, Map<String, String> wanted, Map<String, Prepared> next, boolean keepsPlans, Duration limit) {
        // The leader reports its version of the catalog only after a Start.
        Buffer messages = target.site() == Site.LEADER
                ? Control.Start.plain(false, limit, null).encode()
                : Buffer.buffer();
        target.statements().entrySet().removeIf(present -> {
            String name = present.getKey();
            boolean isWanted = !name.isEmpty() && present.getValue().standsFor(next.get(name));
            if (!isWanted) {
                messages.appendBuffer(FrontendMessage.close('S', name));
            }
            return !isWanted;
        });
        Script script = Script.readCommitted()
                .add("SET SESSION AUTHORIZATION DEFAULT")
                .add("RESET ALL")
                .add("DISCARD SEQUENCES");
        if (!keepsPlans) {
            script.add("DISCARD PLANS"); // Those of functions may have constants that depend on settings.
        }
        if (!wanted.isEmpty()) {
            addDifferences(script, Map.of(), wanted);
        }
        return apply(target, messages.appendBuffer(script.end()), wanted, limit);
    }

    private static Script addDifferences(Script script, Map<String, String> present, Map<String, String> wanted) {
        script.prepareOwn(SET, List.of());
        // Other settings may need the rights of the login role. A change of the authorization also changes the role.
        List<String> roles = ROLES.stream()
                .dropWhile(name -> !present.containsKey(name) && !wanted.containsKey(name))
                .toList();
        roles.forEach(name -> set(script, name, null));
        Stream.concat(present.keySet().stream(), wanted.keySet().stream())
                .distinct()
                .filter(name -> !ROLES.contains(name) && !Objects.equals(present.get(name), wanted.get(name)))
                .forEach(name -> set(script, name, wanted.get(name)));
        roles.forEach(name -> set(script, name, wanted.get(name)));
        return script;
    }

    private static Future<Void> apply(Target target, Buffer messages, Map<String, String> wanted, Duration limit) {
        return target.call(messages, 1, limit)
                .map(Answer::rows)
                .onSuccess(rows -> target.setSettings(wanted))
                .mapEmpty();
    }

    static Future<Void> statements(Target target, Map<String, Prepared> wanted, Duration limit) {
        Buffer messages = Buffer.buffer();
        for (String name : List.copyOf(target.statements().keySet())) {
            if (!Objects.equals(target.statements().get(name), wanted.get(name))) {
                target.statements().remove(name);
                messages.appendBuffer(FrontendMessage.close('S', name));
            }
        }
        messages.appendBuffer(FrontendMessage.SYNC);
        List<Map.Entry<String, Prepared>> missing = new ArrayList<>();
        wanted.forEach((name, definition) -> {
            Buffer defining = target.statements().containsKey(name) ? null : defining(definition);
            if (defining != null) {
                missing.add(Map.entry(name, definition));
                messages.appendBuffer(defining)
                        .appendBuffer(definition.isDescribed() ? FrontendMessage.describe('S', name) : CONFIRMATION)
                        .appendBuffer(FrontendMessage.SYNC);
            }
        });
        if (messages.length() == FrontendMessage.SYNC.length()) {
            return Future.succeededFuture();
        }
        return target.call(messages, 1 + missing.size(), limit)
                .map(answer -> record(target, missing.iterator(), answer))
                .compose(closes -> closes.length() == 0
                        ? Future.succeededFuture()
                        : target.call(closes.appendBuffer(FrontendMessage.SYNC), 1, limit))
                .mapEmpty();
    }

    private static @Nullable Buffer defining(Prepared definition) {
        String sql = definition.sql();
        return sql == null
                ? definition.parseForCopy()
                : new Script().prepare(sql, List.of()).execute(List.of()).closed();
    }

    /**
     * Each definition ends with an error, or with the RowDescription or NoData of its confirmation. Returns the messages that close the
     * statements whose types have changed: the client would misread their values.
     */
    private static Buffer record(Target target, Iterator<Map.Entry<String, Prepared>> sent, Answer answer) {
        Buffer closes = Buffer.buffer();
        Buffer parameters = null;
        for (Buffer message : answer.messages()) {
            byte type = message.getByte(0);
            parameters = type == 't' ? message : parameters;
            if ((type == 'E' || type == 'n' || type == 'T') && sent.hasNext()) {
                Map.Entry<String, Prepared> statement = sent.next();
                Prepared definition = statement.getValue();
                if (type != 'E' && definition.fits(Objects.requireNonNull(parameters)) && definition.fits(message)) {
                    target.statements().put(statement.getKey(), definition);
                } else if (type != 'E') {
                    closes.appendBuffer(FrontendMessage.close('S', statement.getKey()));
                }
            }
        }
        // The answer was too long to keep.
        sent.forEachRemaining(statement -> target.statements().put(statement.getKey(), statement.getValue()));
        return closes;
    }

    private static void set(Script script, String name, @Nullable String value) {
        script.execute(Arrays.<byte @Nullable []>asList(Script.utf8(name), value == null ? null : Script.utf8(value)));
    }
}
