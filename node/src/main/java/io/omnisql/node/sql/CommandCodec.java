package io.omnisql.node.sql;

import io.omnisql.node.codec.ByteReader;
import io.omnisql.node.codec.ByteWriter;
import io.omnisql.node.sql.ReplicatedStatement.Grouping;
import io.omnisql.node.sql.ReplicatedStatement.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a command for a log entry: a version byte, then the fields in the order of the records. Numbers are big-endian; a text is its
 * length and its UTF-8 bytes. Equal commands always give equal bytes.
 */
public final class CommandCodec {
    /** First byte of a log entry that contains a resolution of a command instead of a command. */
    public static final byte RESOLUTION = 2;

    private static final int VERSION = 1;
    private static final int NULL_LENGTH = -1;

    /**
     * Commands of earlier versions could take the time and a random seed from their entry, in fields that are reserved now. Such a command is
     * void; its coordinator plans it again.
     */
    static final long OUTDATED = -1;

    private CommandCodec() {}

    /**
     * Encodes the command.
     *
     * @throws MalformedCommand when the result would exceed {@code bytesMax}, or a text has an unpaired surrogate
     */
    public static byte[] encode(ReplicatedCommand command, int bytesMax) {
        ByteWriter out = new ByteWriter(bytesMax, MalformedCommand::new);
        out.writeByte(VERSION);
        writeEnvelope(out, command.envelope());
        out.writeInt(command.statements().size());
        for (ReplicatedStatement statement : command.statements()) {
            writeStatement(out, statement);
        }
        return out.toByteArray();
    }

    /**
     * Decodes a command.
     *
     * @throws MalformedCommand when the bytes are not valid or more bytes follow
     */
    public static ReplicatedCommand decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, MalformedCommand::new);
        int version = in.readByte();
        if (version != VERSION) {
            throw new MalformedCommand("A command of version " + version + "; this node knows version " + VERSION);
        }
        CommandEnvelope envelope = readEnvelope(in);
        int count = in.readCount();
        if (count == 0) {
            throw new MalformedCommand("A command without statements");
        }
        List<ReplicatedStatement> statements = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            statements.add(readStatement(in));
        }
        in.expectEnd();
        return new ReplicatedCommand(envelope, statements);
    }

    private static void writeEnvelope(ByteWriter out, CommandEnvelope envelope) {
        out.writeLong(envelope.requestId().sessionHigh());
        out.writeLong(envelope.requestId().sessionLow());
        out.writeLong(envelope.requestId().sequence());
        out.writeBoolean(envelope.hasIdempotencyKey());
        out.writeLong(envelope.plannedAtIndex());
        out.writeText(envelope.sessionUser());
        out.writeText(envelope.role());
        out.writeLong(envelope.timeMicros());
        out.writeLong(0);
        out.writeBoolean(false);
        out.writeInt(envelope.settings().size());
        for (Map.Entry<String, String> setting : envelope.settings().entrySet()) {
            out.writeText(setting.getKey());
            out.writeText(setting.getValue());
        }
    }

    private static CommandEnvelope readEnvelope(ByteReader in) {
        RequestId requestId = new RequestId(in.readLong(), in.readLong(), in.readLong());
        boolean hasIdempotencyKey = in.readBoolean();
        long plannedAtIndex = in.readLong();
        String sessionUser = in.readText();
        String role = in.readText();
        long timeMicros = in.readLong();
        long reserved = in.readLong();
        boolean usedInputs = in.readBoolean();
        if (reserved != 0 && !usedInputs) {
            throw new MalformedCommand("A reserved field is " + reserved + ", not 0");
        }
        SortedMap<String, String> settings = readSettings(in);
        return new CommandEnvelope(
                requestId,
                hasIdempotencyKey,
                usedInputs ? OUTDATED : plannedAtIndex,
                sessionUser,
                role,
                timeMicros,
                settings);
    }

    private static SortedMap<String, String> readSettings(ByteReader in) {
        SortedMap<String, String> settings = new TreeMap<>();
        int count = in.readCount();
        for (int i = 0; i < count; i++) {
            String name = in.readText();
            if (!settings.isEmpty() && settings.lastKey().compareTo(name) >= 0) {
                throw new MalformedCommand("Settings out of order");
            }
            settings.put(name, in.readText());
        }
        return settings;
    }

    private static void writeStatement(ByteWriter out, ReplicatedStatement statement) {
        out.writeText(statement.sql());
        out.writeByte(statement.group() == Grouping.SHARED ? 0 : 1);
        out.writeInt(statement.parameters().size());
        for (Parameter parameter : statement.parameters()) {
            out.writeInt(parameter.type());
            out.writeByte(format(parameter.format()));
            writeValue(out, parameter.value());
        }
        out.writeInt(statement.resultFormats().size());
        for (int format : statement.resultFormats()) {
            out.writeByte(format(format));
        }
    }

    private static ReplicatedStatement readStatement(ByteReader in) {
        String sql = in.readText();
        Grouping group = in.readBoolean() ? Grouping.ALONE : Grouping.SHARED;
        List<Parameter> parameters = new ArrayList<>();
        int parameterCount = in.readCount();
        for (int i = 0; i < parameterCount; i++) {
            parameters.add(new Parameter(in.readInt(), format(in.readByte()), readValue(in)));
        }
        List<Integer> resultFormats = new ArrayList<>();
        int formatCount = in.readCount();
        for (int i = 0; i < formatCount; i++) {
            resultFormats.add(format(in.readByte()));
        }
        return new ReplicatedStatement(sql, group, parameters, resultFormats);
    }

    private static int format(int code) {
        if (code != 0 && code != 1) {
            throw new MalformedCommand("Format code " + code + "; there is only text (0) and binary (1)");
        }
        return code;
    }

    private static void writeValue(ByteWriter out, byte @Nullable [] value) {
        if (value == null) {
            out.writeInt(NULL_LENGTH);
        } else {
            out.writeInt(value.length);
            out.writeBytes(value);
        }
    }

    private static byte @Nullable [] readValue(ByteReader in) {
        int length = in.readInt();
        return length == NULL_LENGTH ? null : in.readBytes(length);
    }
}
