package io.omnisql.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstRoleTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "omnisql",
                "omnisql_system",
                "pg_first",
                "public",
                "none",
                "",
                "0123456789012345678901234567890123456789012345678901234567890123"
            })
    void invalidRoleNameIsRefusedWithItsKey(String name) {
        assertThatThrownBy(() -> ComponentSettings.firstRole(name))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("omnisql.bootstrap.role: ");
    }

    @Test
    void otherRoleNamesAreAccepted() {
        assertThat(ComponentSettings.firstRole("Jürgen's role")).isEqualTo("Jürgen's role");
    }
}
