package io.omnisql.node.postgres.protocol;

import io.omnisql.node.postgres.protocol.FrontendMessage.CancelRequest;
import io.omnisql.node.postgres.protocol.FrontendMessage.GSSENCRequest;
import io.omnisql.node.postgres.protocol.FrontendMessage.SASLInitialResponse;
import io.omnisql.node.postgres.protocol.FrontendMessage.SSLRequest;
import io.omnisql.node.postgres.protocol.FrontendMessage.StartupMessage;
import io.omnisql.node.postgres.protocol.FrontendMessage.StartupPacket;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** Decodes the messages of a client up to its authentication. A malformed body causes a {@link ProtocolViolation}. Texts are in the client's encoding. */
public record FrontendDecoder(Charset charset) {
    /** For clients that use UTF-8. */
    public static final FrontendDecoder UTF_8 = new FrontendDecoder(StandardCharsets.UTF_8);

    private static final int SPECIAL_MAJOR = 1234;
    private static final int CANCEL_MINOR = 5678;
    private static final int SSL_MINOR = 5679;
    private static final int GSSENC_MINOR = 5680;
    private static final int STARTUP_PARAMETERS_MAX = 256;

    /** Decodes a startup packet, without its length field. */
    public StartupPacket startup(ByteBuffer body) {
        var in = new WireReader(body, charset);
        int major = in.int16() & 0xFFFF;
        int minor = in.int16() & 0xFFFF;
        if (major != SPECIAL_MAJOR) {
            return new StartupMessage(major, minor, startupParameters(in));
        }
        StartupPacket packet = switch (minor) {
            case CANCEL_MINOR -> new CancelRequest(in.int32(), in.rest());
            case SSL_MINOR -> new SSLRequest();
            case GSSENC_MINOR -> new GSSENCRequest();
            default -> throw new ProtocolViolation("Unknown startup request " + minor);
        };
        in.end();
        return packet;
    }

    /** Decodes the body of the first message of a SASL exchange, without type and length. */
    public SASLInitialResponse saslInitialResponse(ByteBuffer body) {
        var in = new WireReader(body, charset);
        var response = new SASLInitialResponse(in.string(), in.value());
        in.end();
        return response;
    }

    private static Map<String, String> startupParameters(WireReader in) {
        Map<String, String> parameters = new LinkedHashMap<>();
        String name = in.string();
        while (!name.isEmpty()) {
            if (parameters.size() == STARTUP_PARAMETERS_MAX) {
                throw new ProtocolViolation("More than " + STARTUP_PARAMETERS_MAX + " startup parameters");
            }
            parameters.put(name, in.string());
            name = in.string();
        }
        in.end();
        return parameters;
    }
}
