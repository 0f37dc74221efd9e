package io.omnisql.node.cluster.membership;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Fake nodes that answer discovery requests at their addresses. Other addresses are unreachable. */
final class FakePeers implements DiscoveryMessage.Asking {
    private final Map<String, DiscoveryMessage.Answer> nodes = new HashMap<>();

    void answers(DiscoveryMessage.Answer answer) {
        nodes.put(answer.address(), answer);
    }

    void stopAnswering() {
        nodes.clear();
    }

    @Override
    public byte[] ask(String address, byte[] request) throws IOException {
        DiscoveryMessage.Answer answer = nodes.get(address);
        if (answer == null) {
            throw new IOException("connection refused");
        }
        return Json.write(answer);
    }
}
