package io.omnisql.session.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.server.ClientLog;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.TimeUnit;

/** Finds the process id in the first answers of a backend, registers its client's address for the log, and leaves the pipeline. */
final class BackendRegistration extends ChannelInboundHandlerAdapter {
    /** The node reads the last lines of a backend after its connection has closed. */
    private static final long LINGER_SECONDS = 10;

    private final ClientLog log;
    private final String address;
    private final Frames answers = new Frames();

    private BackendRegistration(ClientLog log, String address) {
        this.log = log;
        this.address = address;
    }

    /** Call it before the StartupMessage is sent. It does nothing for a session without an address. */
    static void install(Channel backend, Buffer startup, ClientLog log) {
        String address = Startup.ownParameters(startup).get(Startup.CLIENT_ADDRESS);
        if (address != null) {
            backend.pipeline().addFirst(new BackendRegistration(log, address));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        answers.add(Buffer.buffer(ByteBufUtil.getBytes((ByteBuf) message)));
        while (!context.isRemoved() && answers.next()) {
            if (answers.type() == 'K') {
                register(context.channel(), answers.bytes().getInt(Frames.HEADER_BYTES));
                context.pipeline().remove(this);
            }
        }
        context.fireChannelRead(message);
    }

    private void register(Channel backend, int processId) {
        Runnable forget = log.register(processId, address);
        var _ = backend.closeFuture().addListener(closed -> {
            var _ = backend.eventLoop().schedule(forget, LINGER_SECONDS, TimeUnit.SECONDS);
        });
    }
}
