package io.omnisql.node.postgres.protocol;

import io.omnisql.node.postgres.protocol.FrontendMessage.Bind;
import io.omnisql.node.postgres.protocol.FrontendMessage.CancelRequest;
import io.omnisql.node.postgres.protocol.FrontendMessage.Close;
import io.omnisql.node.postgres.protocol.FrontendMessage.CopyData;
import io.omnisql.node.postgres.protocol.FrontendMessage.CopyDone;
import io.omnisql.node.postgres.protocol.FrontendMessage.CopyFail;
import io.omnisql.node.postgres.protocol.FrontendMessage.Describe;
import io.omnisql.node.postgres.protocol.FrontendMessage.Execute;
import io.omnisql.node.postgres.protocol.FrontendMessage.Flush;
import io.omnisql.node.postgres.protocol.FrontendMessage.GSSENCRequest;
import io.omnisql.node.postgres.protocol.FrontendMessage.Parse;
import io.omnisql.node.postgres.protocol.FrontendMessage.Query;
import io.omnisql.node.postgres.protocol.FrontendMessage.SASLInitialResponse;
import io.omnisql.node.postgres.protocol.FrontendMessage.SASLResponse;
import io.omnisql.node.postgres.protocol.FrontendMessage.SSLRequest;
import io.omnisql.node.postgres.protocol.FrontendMessage.StartupMessage;
import io.omnisql.node.postgres.protocol.FrontendMessage.Sync;
import io.omnisql.node.postgres.protocol.FrontendMessage.Terminate;

/** Encodes the messages of a client. Texts are in UTF-8. */
public final class FrontendEncoder {
    private FrontendEncoder() {}

    /** Returns the bytes of one message. */
    public static byte[] encode(FrontendMessage message) {
        var out = new WireWriter();
        encode(message, out);
        return out.toByteArray();
    }

    /** Appends a message. */
    public static void encode(FrontendMessage message, WireWriter out) {
        switch (message) {
            case StartupMessage startup -> startup(startup, out);
            case SSLRequest ignored -> out.beginUntyped().int16(1234).int16(5679);
            case GSSENCRequest ignored -> out.beginUntyped().int16(1234).int16(5680);
            case CancelRequest cancel ->
                out.beginUntyped()
                        .int16(1234)
                        .int16(5678)
                        .int32(cancel.processId())
                        .bytes(cancel.secretKey());
            case SASLInitialResponse first ->
                out.begin('p').string(first.mechanism()).value(first.data());
            case SASLResponse next -> out.begin('p').bytes(next.data());
            case Query query -> out.begin('Q').string(query.sql());
            case Parse parse ->
                out.begin('P').string(parse.statement()).string(parse.sql()).int32s(parse.parameterTypes());
            case Bind bind -> bind(bind, out);
            case Describe describe ->
                out.begin('D').int8(describe.target().code()).string(describe.name());
            case Close close -> out.begin('C').int8(close.target().code()).string(close.name());
            case Execute execute -> out.begin('E').string(execute.portal()).int32(execute.rowsMax());
            case Flush ignored -> out.begin('H');
            case Sync ignored -> out.begin('S');
            case Terminate ignored -> out.begin('X');
            case CopyData data -> out.begin('d').bytes(data.data());
            case CopyDone ignored -> out.begin('c');
            case CopyFail fail -> out.begin('f').string(fail.reason());
        }
        out.finish();
    }

    private static void startup(StartupMessage startup, WireWriter out) {
        out.beginUntyped().int16(startup.majorVersion()).int16(startup.minorVersion());
        startup.parameters().forEach((name, value) -> out.string(name).string(value));
        out.int8(0);
    }

    private static void bind(Bind bind, WireWriter out) {
        out.begin('B')
                .string(bind.portal())
                .string(bind.statement())
                .int16s(bind.parameterFormats())
                .values(bind.parameters())
                .int16s(bind.resultFormats());
    }
}
