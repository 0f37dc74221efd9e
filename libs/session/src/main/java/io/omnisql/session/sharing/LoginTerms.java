package io.omnisql.session.sharing;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.session.pool.RoleFacts;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Origin;
import io.omnisql.session.state.LoginDefaults;
import io.omnisql.session.state.LoginPassword;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares what a server says about the role of a new backend with the session's login. Event loop only. */
final class LoginTerms {
    private final LoginPassword password;
    private final Set<String> ofClient;

    /** Null while no server has told them. */
    private @Nullable LoginDefaults defaults;

    private Map<String, String> parameters = Map.of();

    /** @param ofClient the settings among the client's startup parameters */
    LoginTerms(LoginPassword password, Set<String> ofClient) {
        this.password = password;
        this.ofClient = ofClient;
    }

    private static @Nullable RoleFacts factsIn(Answer greeting) {
        List<Buffer> told = greeting.all(RoleFacts.TYPE);
        return told.isEmpty() ? null : RoleFacts.decode(told.getFirst());
    }

    /**
     * What a new backend that suits the session has in common with those of equal logins.
     *
     * @param serversDefaults the server's digest of the defaults
     */
    SessionKind.Login kindOf(Answer greeting, long serversDefaults) {
        return factsIn(greeting) == null
                ? new SessionKind.Login(password.digest(), null, serversDefaults)
                : new SessionKind.Login(password.digest(), defaults, 0);
    }

    /** The further startup parameters of the next backend. */
    Map<String, String> parameters() {
        return parameters;
    }

    /** The session has taken over the login of another. */
    void adopt(@Nullable LoginDefaults ofLogin) {
        defaults = ofLogin;
    }

    /** Takes the facts of the first backend. Returns false if the password has changed since it was checked. */
    boolean begin(Answer greeting) {
        RoleFacts facts = factsIn(greeting);
        defaults = facts == null ? null : new LoginDefaults(facts.defaults());
        return facts == null || password.holdsFor(facts);
    }

    /**
     * Takes the facts of a later backend, which has got the {@link #parameters}. Returns false if the session must try another. Throws
     * {@link SqlFailure} if no backend of this server suits it.
     */
    boolean admits(Answer greeting, Origin origin) {
        RoleFacts facts = factsIn(greeting);
        if (facts == null) {
            return defaults == null || greeting.all(RoleFacts.TYPE).isEmpty();
        }
        if (!password.holdsFor(facts)) {
            throw new SqlFailure(LoginPassword.CHANGED);
        }
        defaults = defaults == null ? new LoginDefaults(facts.defaults()) : defaults;
        Set<String> fixed = Stream.concat(ofClient.stream(), origin.defaults().keySet().stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        Map<String, String> sent = parameters;
        parameters = defaults.parametersFor(facts.defaults(), fixed)
                .orElseThrow(() -> new SqlFailure(LoginDefaults.CHANGED));
        return sent.entrySet().containsAll(parameters.entrySet());
    }
}
