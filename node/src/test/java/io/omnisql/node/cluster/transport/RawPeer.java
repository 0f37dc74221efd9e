package io.omnisql.node.cluster.transport;

import io.vertx.core.buffer.Buffer;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A client that reads and writes raw frames. */
final class RawPeer implements Closeable {
    private final Socket socket;
    private final DataInputStream in;
    private @Nullable MutualAuthentication proof; // Null before the authentication.

    RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(20_000);
        in = new DataInputStream(socket.getInputStream());
    }

    static RawPeer dial(int port) throws IOException {
        return new RawPeer(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    void write(Buffer bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes());
        socket.getOutputStream().flush();
    }

    void write(FrameKind kind, Buffer payload) throws IOException {
        for (Buffer frame : FrameCodec.encode(kind, payload, 1 << 20)) {
            write(frame);
        }
    }

    /** Connects, authenticates with the secret and sends this frame. */
    static RawPeer dial(int port, ClusterSecret secret, FrameKind kind, Buffer payload) throws IOException {
        return dial(port).handshake(secret, kind, payload);
    }

    /** Authenticates with the secret and sends this frame. */
    RawPeer handshake(ClusterSecret secret, FrameKind kind, Buffer payload) throws IOException {
        var dialling = TestNodes.proof(secret, MutualAuthentication.Side.DIALLING);
        write(FrameKind.CHALLENGE, dialling.nonce());
        dialling.challenged(read(FrameKind.CHALLENGE));
        write(kind, dialling.seal(kind.code(), payload));
        proof = dialling;
        return this;
    }

    /** Accepts the authentication of a connecting node and returns its first payload. */
    Buffer accept(ClusterSecret secret, FrameKind kind) throws IOException {
        var accepting = TestNodes.proof(secret, MutualAuthentication.Side.ACCEPTING);
        accepting.challenged(read(FrameKind.CHALLENGE));
        write(FrameKind.CHALLENGE, accepting.nonce());
        proof = accepting;
        return readProven(kind);
    }

    /** Sends an authenticated frame. */
    void writeProven(FrameKind kind, Buffer payload) throws IOException {
        write(kind, Objects.requireNonNull(proof).seal(kind.code(), payload));
    }

    /** Reads one authenticated frame of this kind. */
    Buffer readProven(FrameKind kind) throws IOException {
        return Objects.requireNonNull(proof).open(kind.code(), read(kind));
    }

    /** Reads one frame of this kind. */
    Buffer read(FrameKind kind) throws IOException {
        int length = in.readInt();
        FrameKind found = FrameKind.of(in.readByte());
        byte[] payload = in.readNBytes(length);
        if (found != kind) {
            throw new IOException("Expected " + kind + " but read " + found + ": " + Buffer.buffer(payload));
        }
        return Buffer.buffer(payload);
    }

    /** Whether the other side closes the connection without sending anything. */
    boolean isEnded() {
        try {
            return in.read() < 0;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    DataInputStream in() {
        return in;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
