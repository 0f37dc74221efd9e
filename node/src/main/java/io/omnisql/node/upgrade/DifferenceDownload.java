package io.omnisql.node.upgrade;

import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.DiscoveryService;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;

/** The bytes of the source's {@link DataDifference}. They come as answers to discovery requests, because the partner is paused. */
final class DifferenceDownload extends InputStream {
    /** The source reopens its port when it starts the new log. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final Source source;
    private ByteBuffer part = ByteBuffer.allocate(0);
    private long bytes;

    /** Sends one discovery request. */
    interface Source {
        byte[] ask(byte[] request) throws IOException;
    }

    /** Asks for the next part. The answer is empty at the end, and if the source has no difference. */
    record Request(long differenceFrom) {
        static boolean isOne(byte[] request) {
            return new String(request, StandardCharsets.UTF_8).startsWith("{\"differenceFrom\"");
        }

        /** Does not block. */
        CompletionStage<byte[]> answer(UpgradeFolder folder) {
            return CompletableFuture.supplyAsync(() -> read(folder), Thread.ofVirtual()::start);
        }

        private byte[] read(UpgradeFolder folder) {
            try (InputStream in = Files.newInputStream(folder.difference())) {
                in.skipNBytes(differenceFrom);
                return in.readNBytes(DiscoveryService.LATE_BYTES_MAX);
            } catch (NoSuchFileException none) {
                return new byte[0];
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    DifferenceDownload(Source source) {
        this.source = source;
    }

    /** How many have arrived. */
    long bytes() {
        return bytes;
    }

    /** Whether no more bytes follow. */
    boolean isEmpty() throws IOException {
        if (!part.hasRemaining()) {
            part = ByteBuffer.wrap(nextPart());
            bytes += part.remaining();
        }
        return !part.hasRemaining();
    }

    private byte[] nextPart() throws IOException {
        long deadline = System.nanoTime() + SILENCE_MAX.toNanos();
        while (true) {
            try {
                return source.ask(Json.write(new Request(bytes)));
            } catch (IOException e) {
                if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    @Override
    public int read() throws IOException {
        return isEmpty() ? -1 : Byte.toUnsignedInt(part.get());
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && isEmpty()) {
            return -1;
        }
        int count = Math.min(length, part.remaining());
        part.get(into, offset, count);
        return count;
    }
}
