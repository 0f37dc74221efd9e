package io.omnisql.router.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.router.catalog.Scripts;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** An existing group gets changed scripts only with a higher revision. */
class RevisionTest {
    @Test
    void scriptsAreThoseOfTheRevision() throws Exception {
        byte[] hash =
                MessageDigest.getInstance("SHA-256").digest(Scripts.ofRevision().getBytes(StandardCharsets.UTF_8));

        assertThat(Revision.CURRENT + " " + HexFormat.of().formatHex(hash, 0, 8))
                .as("After a change of the scripts, raise Revision.CURRENT, and then record both here")
                .isEqualTo("22 fbac5445e05c469c");
    }
}
