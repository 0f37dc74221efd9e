package io.omnisql.router.wire;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Blocking streams over a socket that an {@link EventLoop} watches. One thread may read while another writes, and any may close it. */
final class PolledChannel implements Closeable {
    private final SocketChannel channel;
    private final SelectionKey key;
    private final Waiter reader = new Waiter(SelectionKey.OP_READ);
    private final Waiter writer = new Waiter(SelectionKey.OP_WRITE);
    private volatile int timeoutMillis;

    PolledChannel(SocketChannel channel, EventLoop loop) throws IOException {
        this.channel = channel;
        this.key = loop.register(channel);
        key.attach(this);
    }

    /** The limit of each read; zero for none. */
    int timeoutMillis() {
        return timeoutMillis;
    }

    void setTimeoutMillis(int millis) {
        timeoutMillis = millis;
    }

    InputStream input() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                var one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] bytes, int from, int count) throws IOException {
                return count == 0 ? 0 : receive(ByteBuffer.wrap(bytes, from, count));
            }
        };
    }

    OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                send(ByteBuffer.wrap(bytes, from, count));
            }
        };
    }

    /** A thread of a loop waits first. Its answer is rarely there yet, and a long one must not keep the carrier from other sessions. */
    private int receive(ByteBuffer buffer) throws IOException {
        int count = EventLoop.CURRENT.isBound() ? 0 : channel.read(buffer);
        long limit = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        long start = limit == 0 ? 0 : System.nanoTime();
        long left = limit;
        while (count == 0) {
            if (limit > 0 && left <= 0) {
                throw new SocketTimeoutException("Read timed out");
            }
            reader.await(left);
            count = channel.read(buffer);
            left = limit == 0 ? 0 : limit - (System.nanoTime() - start);
        }
        return count;
    }

    private void send(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (channel.write(bytes) == 0) {
                writer.await(0);
            }
        }
    }

    /** The loop has selected its key. */
    void wakeReady() {
        try {
            reader.wakeIfReady();
            writer.wakeIfReady();
        } catch (CancelledKeyException closed) {
            wakeAll();
        }
    }

    private void wakeAll() {
        reader.wake();
        writer.wake();
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            wakeAll();
            key.selector().wakeup(); // The selector releases the descriptor.
        }
    }

    /** The thread that waits for one operation. The key keeps its interest until the socket is ready while nobody waits. */
    private final class Waiter {
        private final int operation;
        private final AtomicReference<@Nullable Thread> thread = new AtomicReference<>();

        Waiter(int operation) {
            this.operation = operation;
        }

        /** Waits until the socket is ready, and may return early. Zero means no time limit. */
        void await(long nanos) throws IOException {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("the thread was interrupted");
            }
            thread.set(Thread.currentThread());
            try {
                if ((key.interestOps() & operation) == 0) {
                    key.interestOpsOr(operation);
                    key.selector().wakeup();
                }
                if (nanos == 0) {
                    LockSupport.park(this);
                } else {
                    LockSupport.parkNanos(this, nanos);
                }
            } catch (CancelledKeyException e) {
                throw new IOException("the connection was closed", e);
            } finally {
                thread.set(null);
            }
        }

        /** A thread may begin to wait, and still see the interest, just before it is removed. So the waking comes last. */
        void wakeIfReady() {
            if ((key.readyOps() & operation) != 0) {
                if (thread.get() == null) {
                    key.interestOpsAnd(~operation);
                }
                wake();
            }
        }

        void wake() {
            LockSupport.unpark(thread.getAndSet(null));
        }
    }
}
