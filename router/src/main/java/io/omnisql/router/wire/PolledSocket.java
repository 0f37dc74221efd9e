package io.omnisql.router.wire;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;

/** A {@link PolledChannel} as a socket, with only the methods that {@link Channel} and the JDK's TLS call. */
final class PolledSocket extends Socket {
    private final Socket tcp;
    private final PolledChannel polled;

    /** TLS reads the header of each record by itself. */
    private final InputStream buffered;

    PolledSocket(Socket tcp, PolledChannel polled) {
        this.tcp = tcp;
        this.polled = polled;
        this.buffered = new BufferedInputStream(polled.input());
    }

    @Override
    public InputStream getInputStream() {
        return buffered;
    }

    @Override
    public OutputStream getOutputStream() {
        return polled.output();
    }

    @Override
    public int getSoTimeout() {
        return polled.timeoutMillis();
    }

    @Override
    public void setSoTimeout(int millis) {
        polled.setTimeoutMillis(millis);
    }

    @Override
    public void close() throws IOException {
        polled.close();
    }

    @Override
    public boolean isConnected() {
        return tcp.isConnected();
    }

    @Override
    public boolean isClosed() {
        return tcp.isClosed();
    }

    @Override
    public boolean isInputShutdown() {
        return tcp.isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        return tcp.isOutputShutdown();
    }

    @Override
    public void shutdownInput() throws IOException {
        tcp.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        tcp.shutdownOutput();
    }

    @Override
    public InetAddress getInetAddress() {
        return tcp.getInetAddress();
    }

    @Override
    public int getPort() {
        return tcp.getPort();
    }

    @Override
    public int getSoLinger() throws SocketException {
        return tcp.getSoLinger();
    }
}
