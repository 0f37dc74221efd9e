package io.omnisql.session.state;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.sql.OwnStatements;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.Site;
import io.omnisql.session.request.Prepared;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.SessionProbe;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends an idle target the differences between its state and the session's. */
public final class StateCopy {
    /** The value NULL resets the setting. */
    private static final String SET =
            "SELECT pg_catalog.set_config(pg_catalog.convert_from($1, 'UTF8'), pg_catalog.convert_from($2, 'UTF8'), false)";

    private static final String SET_LOCAL =
            "SELECT pg_catalog.set_config(pg_catalog.convert_from($1, 'UTF8'), pg_catalog.convert_from($2, 'UTF8'), true)";

    /** Takes the id of a role, whose name may have passed to another. Zero stands for none. */
    private static final String SET_ROLE = """
            SELECT pg_catalog.set_config(pg_catalog.convert_from($1, 'UTF8'),
              CASE WHEN id OPERATOR(pg_catalog.=) 0 THEN 'none' ELSE pg_catalog.pg_get_userbyid(id) END, false)
            FROM CAST(pg_catalog.convert_from($2, 'UTF8') AS pg_catalog.oid) AS id""";

    private static final List<String> ROLES = List.of(SessionProbe.AUTHORIZATION, SessionProbe.ROLE);

    /** Follows each definition. PostgreSQL answers it only if the definition has succeeded. */
    private static final Buffer CONFIRMATION = FrontendMessage.parse("omnisql:copied", "", List.of())
            .appendBuffer(FrontendMessage.describe('S', "omnisql:copied"))
            .appendBuffer(FrontendMessage.close('S', "omnisql:copied"));

    /** A request must not wait for a lock on a table that only another statement of its session names. The log omits the refusals. */
    private static final Buffer WITHOUT_WAITING = Script.readCommitted()
            .add(
                    "SELECT pg_catalog.set_config('lock_timeout', '1ms', true), pg_catalog.set_config('application_name', '%s', true)"
                            .formatted(OwnStatements.COPYING))
            .closed();

    private static final String SAVEPOINT = "SAVEPOINT \"omnisql:node\"";

    /** A prepared statement, with the messages that define and confirm it. */
    private record Definition(String name, Prepared prepared, Buffer messages) {}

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
    public static Future<Void> reset(
            Target target, Map<String, String> wanted, Map<String, Prepared> next, boolean keepsPlans, Duration limit) {
        // The leader reports its version of the catalog only after a Start.
        Buffer messages =
                target.site() == Site.LEADER ? Control.Start.plain(false, limit).encode() : Buffer.buffer();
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
            script.add("DISCARD PLANS");
        }
        if (!wanted.isEmpty()) {
            addDifferences(script, Map.of(), wanted);
        }
        return apply(target, messages.appendBuffer(script.end()), wanted, limit);
    }

    private static Script addDifferences(Script script, Map<String, String> present, Map<String, String> wanted) {
        // Other settings may need the rights of the login role. A change of the authorization also changes the role.
        List<String> roles = ROLES.stream()
                .dropWhile(name -> !present.containsKey(name) && !wanted.containsKey(name))
                .toList();
        script.prepareOwn(SET, List.of());
        roles.forEach(name -> set(script, name, null));
        Stream.concat(present.keySet().stream(), wanted.keySet().stream())
                .distinct()
                .filter(name -> !ROLES.contains(name) && !Objects.equals(present.get(name), wanted.get(name)))
                .forEach(name -> set(script, name, wanted.get(name)));
        if (!roles.isEmpty()) {
            script.prepareOwn(SET_ROLE, List.of());
            roles.forEach(name -> set(script, name, wanted.get(name)));
        }
        return script;
    }

    private static Future<Void> apply(Target target, Buffer messages, Map<String, String> wanted, Duration limit) {
        return target.call(messages, 1, limit)
                .map(Answer::rows)
                .onSuccess(rows -> target.setSettings(wanted))
                .mapEmpty();
    }

    /** A statement that PostgreSQL refuses now stays undefined. */
    static Future<Void> statements(Target target, Map<String, Prepared> wanted, Duration limit) {
        Buffer closes = Buffer.buffer();
        for (String name : List.copyOf(target.statements().keySet())) {
            if (!Objects.equals(target.statements().get(name), wanted.get(name))) {
                target.statements().remove(name);
                closes.appendBuffer(FrontendMessage.close('S', name));
            }
        }
        Deque<Definition> missing = new ArrayDeque<>();
        wanted.forEach((name, prepared) -> {
            Buffer messages = target.statements().containsKey(name) ? null : defining(name, prepared);
            if (messages != null) {
                missing.add(new Definition(name, prepared, messages));
            }
        });
        return define(target, closes, missing, limit);
    }

    /** PostgreSQL skips what follows an error, so each error costs a further exchange. */
    private static Future<Void> define(Target target, Buffer closes, Deque<Definition> missing, Duration limit) {
        if (closes.length() == 0 && missing.isEmpty()) {
            return Future.succeededFuture();
        }
        Buffer messages = Buffer.buffer().appendBuffer(closes);
        if (!missing.isEmpty()) {
            messages.appendBuffer(WITHOUT_WAITING);
            Map<String, String> ofBackend = ParseSettings.of(target.reports(), target.settings());
            Map<String, String> inEffect = ofBackend;
            for (Definition definition : missing) {
                Map<String, String> wanted = ParseSettings.forCopy(definition.prepared, ofBackend);
                messages.appendBuffer(changing(inEffect, wanted)).appendBuffer(definition.messages);
                inEffect = wanted;
            }
        }
        return target.call(messages.appendBuffer(FrontendMessage.SYNC), 1, limit)
                .compose(answer -> define(target, record(target, missing, answer), missing, limit));
    }

    /**
     * Defines one statement under the current role and search path, also within a block, and waits for its locks. The result is PostgreSQL's
     * refusal, which leaves the block intact. Fails only if the target is lost.
     *
     * @param start what precedes a request at this target
     */
    static Future<Optional<SqlError>> statement(
            Target target, Map.Entry<String, Prepared> named, Buffer start, boolean isInBlock, Duration limit) {
        String name = named.getKey();
        Prepared prepared = named.getValue();
        Buffer defining = defining(name, prepared);
        if (defining == null) {
            return Future.succeededFuture(Optional.empty());
        }
        target.statements().remove(name);
        Buffer messages = Buffer.buffer().appendBuffer(start).appendBuffer(FrontendMessage.close('S', name));
        if (isInBlock) {
            messages.appendBuffer(new Script().add(SAVEPOINT).closed());
        }
        Map<String, String> ofBackend = ParseSettings.of(target.reports(), target.settings());
        messages.appendBuffer(changing(ofBackend, ParseSettings.forCopy(prepared, ofBackend)));
        return target.call(messages.appendBuffer(defining).appendBuffer(FrontendMessage.SYNC))
                .compose(answer -> {
                    Buffer rest =
                            record(target, new ArrayDeque<>(List.of(new Definition(name, prepared, defining))), answer);
                    if (isInBlock) { // No rollback drops a prepared statement.
                        rest.appendBuffer(new Script()
                                .add("ROLLBACK TO " + SAVEPOINT)
                                .add("RELEASE " + SAVEPOINT)
                                .closePortal()
                                .closed());
                    }
                    Buffer error = answer.error();
                    return target.call(rest.appendBuffer(FrontendMessage.SYNC), 1, limit)
                            .map(_ -> Optional.ofNullable(error).map(BackendMessage::toError));
                });
    }

    /** Defines an empty statement, only for a DEALLOCATE to find. */
    static Future<Answer> placeholder(Target target, String name, Duration limit) {
        target.statements().put(name, Prepared.OBSOLETE);
        Buffer messages = FrontendMessage.close('S', name).appendBuffer(FrontendMessage.parse(name, "", List.of()));
        return target.call(messages.appendBuffer(FrontendMessage.SYNC), 1, limit);
    }

    /** The messages that change settings until the end of the transaction. */
    private static Buffer changing(Map<String, String> inEffect, Map<String, String> wanted) {
        if (wanted.equals(inEffect)) {
            return Buffer.buffer(0);
        }
        Script script = new Script().prepareOwn(SET_LOCAL, List.of());
        wanted.forEach((name, value) -> {
            if (!value.equals(inEffect.get(name))) {
                set(script, name, value.equals(ParseSettings.INITIAL) ? null : value);
            }
        });
        return script.closed();
    }

    private static @Nullable Buffer defining(String name, Prepared prepared) {
        String sql = prepared.sql();
        Buffer messages = sql == null
                ? prepared.parseForCopy()
                : new Script().prepare(sql, List.of()).execute(List.of()).closed();
        return messages == null || (prepared.settings() == null && prepared.mayHaveConstants())
                ? null
                : Buffer.buffer()
                        .appendBuffer(messages)
                        .appendBuffer(prepared.isDescribed() ? FrontendMessage.describe('S', name) : CONFIRMATION);
    }

    /**
     * Removes the answered definitions. Each ends with an error, or with the RowDescription or NoData of its confirmation. Returns the
     * messages that close the statements whose columns have changed: the client would misread their values.
     */
    private static Buffer record(Target target, Deque<Definition> sent, Answer answer) {
        Buffer closes = Buffer.buffer();
        Buffer parameters = null;
        int unanswered = sent.size();
        for (Buffer message : answer.messages()) {
            byte type = message.getByte(0);
            parameters = type == 't' ? message : parameters;
            if ((type == 'E' || type == 'n' || type == 'T') && !sent.isEmpty()) {
                Definition definition = sent.remove();
                Prepared prepared = definition.prepared;
                if (type != 'E' && prepared.fits(Objects.requireNonNull(parameters)) && prepared.fits(message)) {
                    target.statements().put(definition.name, prepared);
                } else {
                    closes.appendBuffer(FrontendMessage.close('S', definition.name));
                }
            }
        }
        if (answer.isCut()) { // The others may be defined, with unknown types.
            sent.forEach(definition -> closes.appendBuffer(FrontendMessage.close('S', definition.name)));
        }
        if (sent.size() == unanswered) { // Each exchange shortens the list.
            sent.poll();
        }
        return closes;
    }

    private static void set(Script script, String name, @Nullable String value) {
        script.execute(Arrays.<byte @Nullable []>asList(Script.utf8(name), value == null ? null : Script.utf8(value)));
    }
}
