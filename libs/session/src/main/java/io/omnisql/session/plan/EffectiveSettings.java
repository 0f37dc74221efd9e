package io.omnisql.session.plan;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.request.Request;
import java.util.Map;

/** The settings {@code omnisql.*} under which a request runs, with its SET statements and hints. */
public final class EffectiveSettings {
    private EffectiveSettings() {}

    /** The settings after a statement, which may be a SET. Throws {@link SqlFailure} if it sets an invalid value. */
    public static ClientSettings after(Statement statement, ClientSettings before, ClientSettings initial) {
        if (statement.kind() != Kind.SET || !statement.name().startsWith(ClientSettings.PREFIX)) {
            return before;
        }
        String value = statement.value();
        String name = statement.name().substring(ClientSettings.PREFIX.length());
        return before.with(name, value == null ? null : Messages.utf8(value), initial);
    }

    /** Whether the session or the request has an idempotency key. */
    public static boolean haveKey(Request request, SessionView session) {
        try {
            return of(request, session).idempotencyKey() != null;
        } catch (SqlFailure invalidSetting) {
            return false;
        }
    }

    /** The strongest settings that any statement of the request sees data with. Throws like {@link #after}. */
    static ClientSettings of(Request request, SessionView session) {
        ClientSettings current = session.settings();
        ClientSettings strongest = null;
        for (Statement statement : request.executed().isEmpty() ? request.mentioned() : request.executed()) {
            current = after(statement, current, session.initial());
            ClientSettings own = current;
            for (Map.Entry<String, String> hint : statement.hints().entrySet()) {
                own = own.with(hint.getKey(), Messages.utf8(hint.getValue()), session.initial());
            }
            if (!Effects.seesNoData(statement) && statement.kind() != Kind.BEGIN) {
                strongest = strongest == null ? own : strongest.strongerOf(own);
            } else if (!statement.hints().isEmpty()) {
                current = own;
            }
        }
        return strongest == null ? current : strongest;
    }
}
