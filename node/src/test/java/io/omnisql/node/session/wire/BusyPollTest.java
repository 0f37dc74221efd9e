package io.omnisql.node.session.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class BusyPollTest {
    private static final long SLOW = BusyPoll.WINDOW.toNanos();
    private static final long QUICK = SLOW - 1;

    private final BusyPoll poll = new BusyPoll(new EmbeddedChannel().eventLoop());
    private long now;

    /** Returns whether the loop has polled for the reply. */
    private boolean replyAfter(long nanos) {
        poll.sent(now);
        boolean polls = poll.polls(now);
        now += nanos;
        poll.received(now);
        return polls;
    }

    @Test
    void onlyAPeerWithRecentQuickRepliesIsPolledFor() {
        assertThat(replyAfter(SLOW)).isFalse();
        assertThat(replyAfter(QUICK)).isFalse();
        assertThat(replyAfter(SLOW)).isTrue();
        assertThat(replyAfter(SLOW)).isTrue();
        assertThat(replyAfter(SLOW)).isFalse();
    }

    @Test
    void pollingEndsWithTheReplyOrTheWindow() {
        replyAfter(QUICK);
        assertThat(poll.polls(now)).isFalse();

        poll.sent(now);

        assertThat(poll.polls(now + QUICK)).isTrue();
        assertThat(poll.polls(now + SLOW)).isFalse();
    }
}
