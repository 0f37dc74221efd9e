package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Set;
import org.jboss.logging.Logger;

/** A custom resource that the installation of an earlier release lacks. The operator then works without it. */
public final class OptionalResource {
    private static final Logger LOG = Logger.getLogger(OptionalResource.class);

    private OptionalResource() {}

    /** Whether the kind is defined, and the operator may read it in these namespaces, or in all if none is given. Logs a warning if not. */
    public static boolean isInstalled(
            KubernetesClient client, Class<? extends HasMetadata> kind, Set<String> namespaces) {
        var resources = client.resources(kind);
        var one = new ListOptionsBuilder().withLimit(1L).build();
        try {
            if (namespaces.isEmpty()) {
                resources.inAnyNamespace().list(one);
            } else {
                namespaces.forEach(namespace -> resources.inNamespace(namespace).list(one));
            }
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND && e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            LOG.warnf(
                    "A resource is ignored. To use it, install the definitions and rights of this release and restart the operator: kind=%s status=%d",
                    HasMetadata.getKind(kind), e.getCode());
            return false;
        }
    }
}
