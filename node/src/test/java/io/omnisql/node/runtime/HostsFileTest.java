package io.omnisql.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quarkus.runtime.configuration.DurationConverter;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The resolver of Vert.x, with the period that nodes and gateways give it. Its unit differs between the versions of Vert.x. */
class HostsFileTest {
    @Test
    void correctedAddressIsFoundWithoutARestart(@TempDir Path folder) throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.9 member.test\n");
        var resolver =
                new AddressResolverOptions().setHostsPath(hosts.toString()).setHostsRefreshPeriod(period());
        Vertx vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(resolver));
        try {
            assertThat(address(vertx)).isEqualTo("127.0.0.9");

            Files.writeString(hosts, "127.0.0.1 member.test\n");

            await().until(() -> address(vertx).equals("127.0.0.1"));
        } finally {
            vertx.close();
        }
    }

    private static int period() throws IOException {
        var settings = new Properties();
        try (var reader = Files.newBufferedReader(Path.of("src/main/resources/application.properties"))) {
            settings.load(reader);
        }
        return (int)
                DurationConverter.parseDuration(settings.getProperty("quarkus.vertx.resolver.host-refresh-period", "0"))
                        .toMillis();
    }

    private static String address(Vertx vertx) throws Exception {
        return ((VertxInternal) vertx)
                .nameResolver()
                .resolve("member.test")
                .toCompletionStage()
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES)
                .getHostAddress();
    }
}
