package io.omnisql.router.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.router.GroupRelay.Loss;
import io.omnisql.router.PlainGroups;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RestorePointTest {
    /** A restore would stop at the first point in group 1, and at the second in group 2. */
    @Test
    void nameIsRefusedOnceAnyGroupMayHaveAPointOfIt() throws IOException {
        try (PlainGroups groups = PlainGroups.start()) {
            var broken = groups.relay(2).breakAt("pg_create_restore_point", Loss.REQUEST);
            assertThatThrownBy(() -> RestorePoint.create(groups.catalog(), "noon"))
                    .isInstanceOf(IOException.class);
            assertThat(broken).isCompleted();

            assertThatThrownBy(() -> RestorePoint.create(groups.catalog(), "noon"))
                    .hasMessageContaining("has been used");

            RestorePoint.create(groups.catalog(), "dusk");
            assertThatThrownBy(() -> RestorePoint.create(groups.catalog(), "dusk"))
                    .hasMessageContaining("has been used");
        }
    }
}
