package io.omnisql.router.wire;

import io.omnisql.postgres.protocol.Messages;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;

/** Passes the rows of a {@code COPY … TO STDOUT} in several groups on as one answer. It must be in text format, without a header. */
public final class CopyOut {
    private CopyOut() {}

    /** Throws {@link Rejected} for an error of a group, which also ends the COPY for the client. */
    public static void run(String sql, List<Backend> groups, Channel client) throws IOException {
        long rows = 0;
        for (int i = 0; i < groups.size(); i++) {
            Backend group = groups.get(i);
            try {
                group.begin(sql);
                rows += pass(group, client, i == 0);
            } catch (IOException e) { // If it was the client's, the rest of the answer is unread.
                group.close();
                throw e;
            }
        }
        client.write(Messages.message('c', Buffer.buffer()));
        client.write(Messages.message('C', Buffer.buffer("COPY " + rows + "\0")));
    }

    private static long pass(Backend group, Channel client, boolean isFirst) throws IOException {
        long rows = 0;
        Buffer error = null;
        for (char type = group.next(); type != 'Z'; type = group.next()) {
            if (type == 'E') {
                error = group.error();
            } else if (type == 'd' || (type == 'H' && isFirst)) {
                group.channel().passTo(client);
                rows += type == 'd' ? 1 : 0;
            }
        }
        if (error != null) {
            throw new Rejected(error);
        }
        return rows;
    }
}
