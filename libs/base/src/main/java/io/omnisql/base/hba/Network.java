package io.omnisql.base.hba;

import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.regex.Pattern;

/** A range of IPv4 or of IPv6 addresses. The factories throw {@link IllegalArgumentException}, and never look up a name. */
record Network(int bits, BigInteger address, BigInteger mask) {
    /** Java and PostgreSQL read other forms differently, such as those with leading zeros. */
    private static final Pattern IPV4 = Pattern.compile("(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}");

    private static final Pattern IPV6 = Pattern.compile("\\p{XDigit}*+:[\\p{XDigit}:.]++");

    static boolean isAddress(String text) {
        return IPV4.matcher(text).matches() || IPV6.matcher(text).matches();
    }

    static Network withPrefix(String text, String length) {
        InetAddress address = parse(text);
        int bits = bitsOf(address);
        if (!length.matches("\\d{1,3}") || Integer.parseInt(length) > bits) {
            throw new IllegalArgumentException("invalid CIDR mask in address \"" + text + "/" + length + "\"");
        }
        return new Network(bits, number(address), BigInteger.ONE.negate().shiftLeft(bits - Integer.parseInt(length)));
    }

    static Network withMask(String text, String maskText) {
        InetAddress address = parse(text);
        if (!isAddress(maskText) || bitsOf(parse(maskText)) != bitsOf(address)) {
            throw new IllegalArgumentException(
                    "address \"%s\" needs a mask, such as %s/%d".formatted(text, text, bitsOf(address)));
        }
        return new Network(bitsOf(address), number(address), number(parse(maskText)));
    }

    boolean contains(InetAddress client) {
        return bitsOf(client) == bits && number(client).xor(address).and(mask).signum() == 0;
    }

    private static InetAddress parse(String text) {
        InetAddress address = InetAddress.ofLiteral(text);
        if (text.contains(":") && !(address instanceof Inet6Address)) {
            throw new IllegalArgumentException("write the IPv4-mapped address \"" + text + "\" as an IPv4 address");
        }
        return address;
    }

    private static int bitsOf(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }

    private static BigInteger number(InetAddress address) {
        return new BigInteger(1, address.getAddress());
    }
}
