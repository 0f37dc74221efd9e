package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;

/**
 * Limits the retries of requests that may be refused. By default the client repeats a request with status 500 ten times, so a failing
 * admission webhook would delay all later steps, such as pointing the Service to a new leader.
 */
final class ClientRetries {
    private static final int RETRIES_MAX = 2;

    private ClientRetries() {}

    /** A client with few retries. It shares the connections of the given one, so it must not be closed. */
    static KubernetesClient limited(KubernetesClient client) {
        var requests = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(RETRIES_MAX)
                .build();
        return client.newClient(requests).adapt(KubernetesClient.class);
    }
}
