package io.omnisql.postgres.admission;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The part of a client's address that one owner usually controls: a whole IPv4 address, or the first 64 bits of an IPv6 address, within
 * which a single machine may choose any address.
 *
 * @param prefix the address or its prefix in hexadecimal digits
 */
public record ClientNetwork(String prefix) {
    private static final int IPV6_PREFIX_BYTES = 8;

    /** The network of this client. */
    public static ClientNetwork of(InetAddress client) {
        byte[] bytes = client.getAddress();
        byte[] prefix = client instanceof Inet6Address ? Arrays.copyOf(bytes, IPV6_PREFIX_BYTES) : bytes;
        return new ClientNetwork(HexFormat.of().formatHex(prefix));
    }

    /** The network of a literal IP address. Throws {@link IllegalArgumentException} for a name, and does not look it up. */
    public static ClientNetwork of(String literalAddress) {
        return of(InetAddress.ofLiteral(literalAddress));
    }
}
