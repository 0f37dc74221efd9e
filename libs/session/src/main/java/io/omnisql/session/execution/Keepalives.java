package io.omnisql.session.execution;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Script;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.SocketLink;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * Applies PostgreSQL's settings for TCP keepalives to the client's socket. PostgreSQL itself ignores them and shows 0, because its own
 * socket is a Unix socket. Event loop only.
 */
public final class Keepalives {
    /** An option of the socket, and the largest value that Linux takes for it. */
    private record Option(ChannelOption<Integer> key, int max) {}

    private static final Map<String, Option> OPTIONS = Map.of(
            "tcp_keepalives_idle", new Option(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), Short.MAX_VALUE),
            "tcp_keepalives_interval",
                    new Option(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), Short.MAX_VALUE),
            "tcp_keepalives_count",
                    new Option(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), Byte.MAX_VALUE));

    /** The values from the configuration, the database, the role and the startup. A standby refuses a default of SERIALIZABLE. */
    private static final Buffer READ_INITIAL = new Script()
            .add("SET transaction_isolation = 'read committed'")
            .add(
                    "SELECT name, reset_val FROM pg_catalog.pg_show_all_settings() WHERE name OPERATOR(pg_catalog.^@) 'tcp_keepalives_'")
            .end();

    private static final Pattern VALUE = Pattern.compile("\\s*(\\d+\\.?\\d*)\\s*([a-z]*)\\s*");
    private static final Map<String, Double> UNIT_SECONDS =
            Map.of("us", 1e-6, "ms", 1e-3, "min", 60.0, "h", 3_600.0, "d", 86_400.0);

    /** Null for a client within this process. */
    private final @Nullable Channel socket;

    private final Map<String, String> initial = new HashMap<>();

    /** What the value 0 stands for. */
    private final Map<String, Integer> systemDefaults = new HashMap<>();

    Keepalives(Link client) {
        this.socket = client instanceof SocketLink link ? link.channel() : null;
    }

    /** The messages that ask for the values with which the session starts; null if it needs none. */
    @Nullable
    public Buffer question() {
        return socket == null ? null : READ_INITIAL;
    }

    /** Applies the answer to the {@link #question}. */
    public void start(Answer answer) {
        for (Buffer message : answer.messages()) {
            if (message.getByte(0) == 'D') {
                List<@Nullable String> row = BackendMessage.texts(message);
                initial.put(String.valueOf(row.getFirst()), String.valueOf(row.getLast()));
            }
        }
        initial.forEach(this::set);
    }

    /** A statement has succeeded with this command tag. The end of its transaction does not undo it here. */
    void completed(String tag, Statement statement) {
        if (tag.equals("DISCARD ALL")
                || (tag.equals("RESET") && statement.name().equals("all"))) {
            initial.forEach(this::set);
        } else if (statement.kind() == Statement.Kind.SET) {
            set(statement.name(), statement.value());
        }
    }

    private void set(String name, @Nullable String text) {
        Option option = OPTIONS.get(name);
        if (option == null || socket == null) {
            return;
        }
        int wanted = Math.clamp(parse(text == null ? initial.getOrDefault(name, "0") : text), 0, option.max);
        Integer current = current(name);
        if (current != null) {
            int systemDefault = systemDefaults.computeIfAbsent(name, _ -> current);
            socket.config().setOption(option.key, wanted == 0 ? systemDefault : wanted);
        }
    }

    /** The value that the socket has; null for any other setting, and without an open socket. */
    @Nullable
    Integer current(String name) {
        Option option = OPTIONS.get(name);
        return option == null || socket == null || !socket.isOpen()
                ? null
                : socket.config().getOption(option.key);
    }

    private static long parse(String text) {
        Matcher value = VALUE.matcher(text);
        return value.matches()
                ? Math.round(Double.parseDouble(value.group(1)) * UNIT_SECONDS.getOrDefault(value.group(2), 1.0))
                : 0;
    }
}
