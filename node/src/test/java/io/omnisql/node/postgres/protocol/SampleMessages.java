package io.omnisql.node.postgres.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Messages with special values: NULLs, empty texts and non-ASCII characters. */
final class SampleMessages {
    private SampleMessages() {}

    static List<FrontendMessage.StartupPacket> startup() {
        return List.of(
                new FrontendMessage.StartupMessage(
                        3, 0, Map.of("user", "ana", "options", "-c omnisql.read_level=local")),
                new FrontendMessage.SSLRequest(),
                new FrontendMessage.GSSENCRequest(),
                new FrontendMessage.CancelRequest(7, new byte[] {1, 2, 3, 4}));
    }

    static List<BackendMessage> backend() {
        return List.of(
                new BackendMessage.CommandComplete("INSERT 0 1"),
                new BackendMessage.DataRow(Arrays.asList(bytes("1"), null, new byte[0])),
                new BackendMessage.ErrorResponse(
                        ErrorFields.error("22012", "division by zero").withHint("don't")),
                new BackendMessage.NoticeResponse(ErrorFields.notice("NOTICE", SqlState.SUCCESSFUL_COMPLETION, "hm")),
                new BackendMessage.ReadyForQuery(BackendMessage.TransactionStatus.IN_TRANSACTION),
                new BackendMessage.RowDescription(List.of(
                        new BackendMessage.Column("id", 16_385, 1, 23, 4, -1, 0),
                        new BackendMessage.Column("", 0, 0, 25, -1, -1, 1))),
                new BackendMessage.Other('d', bytes("x")));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
