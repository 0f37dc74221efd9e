package io.omnisql.operator.apiserver;

import io.fabric8.kubeapitest.KubeAPIServer;
import io.fabric8.kubeapitest.KubeAPIServerConfigBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** One API server for all classes of a run, stopped at its end. */
final class ApiServerExtension implements ParameterResolver {
    private static final Namespace PLACE = Namespace.create(ApiServerExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        var type = parameter.getParameter().getType();
        return type == KubernetesClient.class || type == AuditLog.class || type == KubeAPIServer.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        var running =
                context.getRoot().getStore(PLACE).computeIfAbsent(Running.class, key -> new Running(), Running.class);
        var type = parameter.getParameter().getType();
        return type == AuditLog.class ? running.audit : type == KubeAPIServer.class ? running.server : running.client;
    }

    private static final class Running implements AutoCloseable {
        private final AuditLog audit = new AuditLog();
        private final KubeAPIServer server = new KubeAPIServer(KubeAPIServerConfigBuilder.anAPIServerConfig()
                .withApiServerFlags(audit.flags())
                .withStartupTimeout((int) Duration.ofMinutes(3).toMillis())
                .build());
        private final KubernetesClient client;

        private Running() {
            server.start();
            client = new KubernetesClientBuilder()
                    .withConfig(Config.fromKubeconfig(server.getKubeConfigYaml()))
                    .build();
            Definitions.install(client);
        }

        @Override
        public void close() {
            client.close();
            server.stop();
            audit.close();
        }
    }
}
