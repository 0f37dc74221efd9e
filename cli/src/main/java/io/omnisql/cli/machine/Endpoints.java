package io.omnisql.cli.machine;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where the node of this machine is reached. Hosts are DNS names or IPv4 addresses.
 *
 * @param host at which other machines reach it
 * @param listen to which it binds its ports
 * @param aliases further hosts for its certificate
 */
public record Endpoints(String host, String listen, List<String> aliases, int portOffset) {
    private static final int PORT_OFFSET_MAX = 56_000;
    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?");

    /** The ports have the numbers that they have in a pod. */
    enum Port {
        SQL(5432),
        PEER(7000),
        HTTP(8080),
        MANAGEMENT(9000);

        private final int number;

        Port(int number) {
            this.number = number;
        }
    }

    public Endpoints {
        Stream.concat(Stream.of(host, listen), aliases.stream()).forEach(Endpoints::checkHost);
        if (host.equals(ALL_ADDRESSES)) {
            throw new Failure(
                    ExitCode.USAGE, "Other machines cannot reach this one at 0.0.0.0. Use that with --listen");
        }
        if (portOffset > PORT_OFFSET_MAX) {
            throw new Failure(ExitCode.USAGE, "--port-offset must be at most " + PORT_OFFSET_MAX);
        }
    }

    /** The IPv4 address of this machine. Fails unless it has exactly one besides the loopback. */
    public static String onlyAddress() {
        try {
            List<String> found = NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(each ->
                            each instanceof Inet4Address && !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                    .map(InetAddress::getHostAddress)
                    .toList();
            if (found.size() != 1) {
                throw new Failure(
                        ExitCode.USAGE,
                        "Say with --address how other machines reach this one. Its addresses are " + found);
            }
            return found.getFirst();
        } catch (IOException e) {
            throw Failure.cannot("list the addresses of this machine", e);
        }
    }

    /** The address from which this machine reaches the other one. It sends no packet. */
    public static String addressTowards(URI other) {
        try (var channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(InetAddress.getByName(other.getHost()), other.getPort()));
            return channel.socket().getLocalAddress().getHostAddress();
        } catch (IOException e) {
            throw new Failure(ExitCode.UNREACHABLE, "Cannot reach " + other.getHost() + ": " + e.getMessage());
        }
    }

    /** The host:port for other nodes. */
    public String peerAddress() {
        return host + ":" + port(Port.PEER);
    }

    int port(Port port) {
        return port.number + portOffset;
    }

    /** Commands on this machine connect to the listen address, or to localhost. */
    List<String> certificateHosts() {
        return Stream.concat(Stream.of(host, listen, "localhost"), aliases.stream())
                .filter(each -> !each.equals(ALL_ADDRESSES))
                .distinct()
                .toList();
    }

    /** Fails unless the node will be able to open its ports. */
    void checkUsable() {
        for (Port port : Port.values()) {
            try (var socket = new ServerSocket(port(port), 1, InetAddress.getByName(listen))) {
                // Debian maps the machine's own name to 127.0.1.1.
                if (socket.getInetAddress().isLoopbackAddress() && !host.matches("localhost|127[.\\d]+")) {
                    throw new Failure(
                            ExitCode.USAGE,
                            listen
                                    + " is a loopback address here. Add --listen with an address that other machines reach");
                }
            } catch (IOException e) {
                throw new Failure(
                        ExitCode.FAILED,
                        "Cannot listen on %s:%d: %s. See --address, --listen and --port-offset"
                                .formatted(listen, port(port), e.getMessage()));
            }
        }
    }

    private static void checkHost(String host) {
        if (!HOST.matcher(host).matches()) {
            String advice = host.matches("[^:]+:\\d+") ? ". Leave the port out; --port-offset chooses other ports" : "";
            throw new Failure(ExitCode.USAGE, "'" + host + "' is not a DNS name or an IPv4 address" + advice);
        }
    }
}
