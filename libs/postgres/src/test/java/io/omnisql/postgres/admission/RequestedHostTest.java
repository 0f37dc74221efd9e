package io.omnisql.postgres.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestedHostTest {
    @ParameterizedTest
    @CsvSource({
        ", false",
        "localhost, false",
        "LOCALHOST, false",
        "node.localhost, false",
        "127.0.0.1, false",
        "::1, false",
        "[::1], false",
        "evil.example, true",
        "127.0.0.1.evil.example, true",
        "localhost.evil.example, true",
        "notlocalhost, true",
        "2130706433.example, true"
    })
    void hostNamesOfWebPagesAreRefused(String host, boolean isForeign) {
        assertThat(RequestedHost.isForeign(host)).isEqualTo(isForeign);
    }
}
