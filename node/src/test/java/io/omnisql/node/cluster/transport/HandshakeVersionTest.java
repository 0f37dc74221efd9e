package io.omnisql.node.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HandshakeVersionTest {
    private static Identity node(int number, PostgresVersion version) {
        Identity usual = TestNodes.identity(number);
        return new Identity(usual.clusterUid(), usual.node(), usual.incarnation(), usual.address(), version);
    }

    private static Handshake helloOf(PostgresVersion version) {
        return new Handshake(node(2, version), 1, Handshake.Addressee.of(TestNodes.identity(1)), Channel.BULK);
    }

    @ParameterizedTest
    @EnumSource(names = {"V18", "V19"})
    void peersNeedTheSameVersionOfPostgres(PostgresVersion version) throws IOException {
        Handshake hello = Handshake.decode(helloOf(version).encode());
        var sender = Handshake.Addressee.of(hello.self());

        assertThat(hello.mismatch(node(1, version), sender)).isNull();
        assertThat(hello.mismatch(node(1, PostgresVersion.V17), sender))
                .contains("node 2 runs PostgreSQL " + version + " and node 1 runs 17");
    }

    @Test
    void defaultVersionNamesOnlyTheArchitecture() throws IOException {
        var in = new Cursor(helloOf(PostgresVersion.DEFAULT).encode());
        long _ = in.nextLong();
        short _ = in.nextShort();

        assertThat(in.nextText()).isEqualTo(System.getProperty("os.arch"));
    }
}
