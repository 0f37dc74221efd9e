package io.omnisql.session.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Origin;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LastLoginTest {
    @Test
    void checkOfALaterLoginDoesNotCountForABackendWithEarlierDefaults() {
        var last = new LastLogin(20);

        last.set(new LastLogin.Checked(kindWithDefaults(2), 1, Map.of(), Answer.NONE, Answer.NONE));

        assertThat(last.checkedFor(kindWithDefaults(1))).isNull();
    }

    private static SessionKind kindWithDefaults(long defaults) {
        return new SessionKind(
                Map.of(), new Origin("role", "database", Map.of()), new SessionKind.Login(0, null, defaults), Set.of());
    }
}
