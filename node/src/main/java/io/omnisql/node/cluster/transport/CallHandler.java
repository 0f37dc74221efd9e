package io.omnisql.node.cluster.transport;

import java.io.IOException;
import java.util.concurrent.CompletionStage;

/** Answers the calls that arrive on a connection. Called on an event loop: must not block. */
@FunctionalInterface
public interface CallHandler {
    /** The answer to a request of this kind. */
    CompletionStage<byte[]> answer(byte kind, byte[] request) throws IOException;
}
