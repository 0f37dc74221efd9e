package io.omnisql.session.plan;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.session.plan.SessionView.Mode;
import java.util.List;
import java.util.Set;

/** Tells whether a client relies on another session after some statements, so that they must not fail or be skipped in silence. */
public final class SessionChanges {
    private static final String KEY = ClientSettings.PREFIX + ClientSettings.IDEMPOTENCY_KEY;

    private SessionChanges() {}

    /** Whether the text of a statement names a lasting change. */
    public static boolean areNamed(List<Statement> statements, SessionView session) {
        return statements.stream().anyMatch(statement -> isNamed(statement, session));
    }

    /** Whether this stored code may make one. */
    public static boolean areReached(Footprint reached, SessionView session) {
        return Effects.changeSession(reached.traits())
                || (reached.pin() != null && session.has(Mode.PINNING))
                || (reached.has(Trait.RELEASES) && session.has(Mode.PINNED));
    }

    /** Whether the next statement of a client that does not wait would mean something else if these failed. */
    static boolean matterToLaterStatements(List<Statement> statements, Situation situation) {
        SessionView session = situation.session();
        return statements.stream()
                        .filter(statement -> statement.kind() != Statement.Kind.PREPARE) // Its EXECUTE would fail.
                        .anyMatch(statement ->
                                isNamed(statement, session) || statement.name().equals(KEY))
                || Effects.changeSession(
                        situation.code(Site.LEADER).behind(statements).traits());
    }

    /** Each DO has the trait SETTINGS, so only its body counts. */
    private static boolean isNamed(Statement statement, SessionView session) {
        Set<Trait> traits =
                statement.has(Trait.OPAQUE) ? statement.names().footprint().traits() : statement.traits();
        if (traits.contains(Trait.RELEASES) && session.has(Mode.PINNED)) {
            return true;
        }
        return switch (statement.kind()) {
            case PREPARE -> true;
            case SESSION -> !statement.name().isEmpty();
            default -> !statement.name().equals(KEY) && Effects.changeSession(traits);
        };
    }
}
