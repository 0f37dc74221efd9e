package io.omnisql.router.wire;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Reads some values of a Bind message of any size while it passes to another channel. */
public final class BoundValues {
    private static final int BYTES_MAX = 64;

    private final DataInputStream body;
    private final String statement;

    private BoundValues(DataInputStream body) throws IOException {
        this.body = body;
        var _ = name(body); // That of the portal.
        this.statement = name(body);
    }

    /** Begins to pass the sender's current message on. {@link #finish} must follow. */
    public static BoundValues passing(Channel sender, Channel receiver) throws IOException {
        return new BoundValues(new DataInputStream(sender.passWhileReading(receiver)));
    }

    private static String name(DataInputStream body) throws IOException {
        var name = new StringBuilder();
        for (int next = body.readUnsignedByte(); next != 0; next = body.readUnsignedByte()) {
            if (name.length() < BYTES_MAX) {
                name.append((char) next);
            }
        }
        return name.toString();
    }

    /** The raw name of the prepared statement. */
    public String statement() {
        return statement;
    }

    /** Passes the rest on. Returns the raw texts of these parameters, numbered from 1, unless they are NULL or longer than 64 bytes. */
    public Map<Integer, String> finish(Set<Integer> wanted) throws IOException {
        Map<Integer, String> values = new HashMap<>();
        body.skipNBytes((long) Short.BYTES * body.readUnsignedShort());
        int count = body.readUnsignedShort();
        for (int number = 1; number <= count && !wanted.isEmpty(); number++) {
            int length = body.readInt();
            if (length >= 0 && length <= BYTES_MAX && wanted.contains(number)) {
                values.put(number, new String(body.readNBytes(length), StandardCharsets.ISO_8859_1));
            } else {
                body.skipNBytes(length);
            }
        }
        body.transferTo(OutputStream.nullOutputStream());
        return values;
    }
}
