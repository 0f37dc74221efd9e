package io.omnisql.node.log.storage;

import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Quorum;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes a {@link Configuration} and a {@link ConfigurationState}. Each fits into the header of a segment. */
final class ConfigurationStateCodec {
    private static final byte NONE = 0;
    private static final byte SOME = 1;

    private ConfigurationStateCodec() {}

    static int encodedBytes(Configuration configuration) {
        return Long.BYTES
                + Integer.BYTES
                + configuration.replicas().size() * Long.BYTES
                + 2 * Integer.BYTES
                + Integer.BYTES
                + metadata(configuration).length;
    }

    static void encode(Configuration configuration, ByteBuffer out) {
        out.putLong(configuration.id()).putInt(configuration.replicas().size());
        configuration.replicas().forEach(replica -> out.putLong(replica.value()));
        out.putInt(configuration.quorum().prepare())
                .putInt(configuration.quorum().accept());
        byte[] metadata = metadata(configuration);
        out.putInt(metadata.length).put(metadata);
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not a valid configuration. */
    static Configuration decodeConfiguration(ByteBuffer in) {
        long id = in.getLong();
        int count = bounded(in.getInt(), Configuration.REPLICAS_MAX, "replicas");
        List<NodeId> replicas = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            replicas.add(new NodeId(in.getLong()));
        }
        Quorum quorum = new Quorum(in.getInt(), in.getInt());
        byte[] metadata = new byte[bounded(in.getInt(), Configuration.METADATA_CHARS_MAX, "bytes of metadata")];
        in.get(metadata);
        return new Configuration(id, replicas, quorum, new String(metadata, StandardCharsets.UTF_8));
    }

    static int encodedBytes(ConfigurationState state) {
        return encodedBytes(state.configuration()) + 2 * Long.BYTES + BatchCodec.BALLOT_BYTES;
    }

    static void encode(ConfigurationState state, ByteBuffer out) {
        encode(state.configuration(), out);
        out.putLong(state.since()).putLong(state.votesFrom());
        BatchCodec.encode(state.sealed(), out);
    }

    static ConfigurationState decode(ByteBuffer in) {
        return new ConfigurationState(decodeConfiguration(in), in.getLong(), in.getLong(), BatchCodec.decodeBallot(in));
    }

    static void encodeOptional(@Nullable ConfigurationState state, ByteBuffer out) {
        if (state == null) {
            out.put(NONE);
        } else {
            encode(state, out.put(SOME));
        }
    }

    static @Nullable ConfigurationState decodeOptional(ByteBuffer in) {
        return in.get() == NONE ? null : decode(in);
    }

    private static byte[] metadata(Configuration configuration) {
        return configuration.metadata().getBytes(StandardCharsets.UTF_8);
    }

    private static int bounded(int count, int max, String what) {
        if (count < 0 || count > max) {
            throw new IllegalArgumentException("impossible number of " + what + ": " + count);
        }
        return count;
    }
}
