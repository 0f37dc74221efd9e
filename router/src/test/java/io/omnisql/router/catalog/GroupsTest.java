package io.omnisql.router.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The choice among the nodes of a group, which here only greet. */
class GroupsTest {
    private final List<ServerSocketChannel> listeners = new ArrayList<>();
    private final AtomicInteger logins = new AtomicInteger();

    @AfterEach
    void stop() throws IOException {
        for (ServerSocketChannel listener : listeners) {
            listener.close();
        }
    }

    @Test
    void memberWithoutLeaderIsPassedOver(@TempDir Path folder) throws IOException {
        Groups groups = groups(folder, node("on"), node("on"), node("off"));

        assertThat(opensStandby(groups)).isFalse();
        assertThat(opensStandby(groups)).isFalse();
        assertThat(logins).hasValue(3 + 1);
    }

    @Test
    void groupWithoutLeaderStillTakesSessionsAndIsNotSearchedEachTime(@TempDir Path folder) throws IOException {
        Groups groups = groups(folder, node("on"), node("on"), node("on"));

        assertThat(opensStandby(groups)).isTrue();
        assertThat(opensStandby(groups)).isTrue();
        assertThat(logins).hasValue(3 + 1);
    }

    private static boolean opensStandby(Groups groups) {
        try (Backend session = groups.openUnchecked(1)) {
            assertThat(session.isClosed()).isFalse();
            return session.greetsAsStandby();
        }
    }

    private static Groups groups(Path folder, InetSocketAddress... nodes) throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(32));
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        return new Groups(Map.of(1, List.of(nodes)), RouterSecret.read(secret, "secret"), null);
    }

    private InetSocketAddress node(String inHotStandby) throws IOException {
        var listener = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        listeners.add(listener);
        Thread.ofPlatform().daemon().start(() -> {
            while (listener.isOpen()) {
                greet(listener, inHotStandby);
            }
        });
        return (InetSocketAddress) listener.getLocalAddress();
    }

    private void greet(ServerSocketChannel listener, String inHotStandby) {
        try (Channel router = Channel.overTcp(listener.accept())) {
            var _ = router.readPacket(10_000);
            logins.incrementAndGet();
            router.write(BackendMessage.AUTHENTICATION_OK);
            router.write(BackendMessage.parameterStatus("is_superuser", "on"));
            router.write(BackendMessage.parameterStatus("in_hot_standby", inHotStandby));
            router.write(BackendMessage.ready('I'));
            router.flush();
        } catch (IOException e) {
            if (listener.isOpen()) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
