package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;

/**
 * Limits the retries of requests that may be refused. By default the client repeats a request with status 500 ten times, so a failing
 * admission webhook would delay all later steps, such as pointing the Service to a new leader.
 */
public final class ClientRetries {
    private static final int RETRIES_MAX = 1;

    /**
     * The API server waits up to 30 seconds for a webhook that hangs, and 34 for a whole change. With the default of 10 seconds the client
     * would take that for an outage of the API server, which ends the reconciliation.
     */
    private static final int TIMEOUT_MILLIS = 35_000;

    private ClientRetries() {}

    /** A client with few retries, which waits for the verdict of admission. It shares the connections of the given one, so it must not be closed. */
    public static KubernetesClient limited(KubernetesClient client) {
        var requests = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(RETRIES_MAX)
                .withRequestTimeout(TIMEOUT_MILLIS)
                .build();
        return client.newClient(requests).adapt(KubernetesClient.class);
    }
}
