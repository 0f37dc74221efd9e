package io.omnisql.node.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.api.http.StartingNodeProfile;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the admin API in docs/openapi.yaml with the routes of the management port. */
@QuarkusTest
@TestProfile(StartingNodeProfile.class)
@Tag("long")
class DocumentedRoutesTest {
    private static final String ROOT = "/admin/v1/";

    @Inject
    @SuppressWarnings("NullAway.Init") // Quarkus sets it.
    ManagementRoutes management;

    /** Receives the router to which the node adds its routes. */
    @Singleton
    static class ManagementRoutes {
        private volatile @Nullable Router router;

        void remember(@Observes ManagementInterface port) {
            router = port.router();
        }

        List<Route> all() {
            return Objects.requireNonNull(router).getRoutes();
        }
    }

    @Test
    void describesExactlyTheRoutes() throws IOException {
        Set<String> served = new TreeSet<>();
        for (Route route : management.all()) {
            String path = String.valueOf(route.getPath()).replaceAll(":(\\w+)", "{$1}");
            if (path.startsWith(ROOT)) {
                route.methods().forEach(method -> served.add(method.name().toLowerCase(Locale.ROOT) + " " + path));
            }
        }
        Set<String> described = new TreeSet<>();
        DocumentedSchemasTest.document()
                .path("paths")
                .forEachEntry((path, item) -> item.forEachEntry((method, operation) -> {
                    if (path.startsWith(ROOT) && operation.has("responses")) {
                        described.add(method + " " + path);
                    }
                }));

        assertThat(described).isNotEmpty().containsExactlyElementsOf(served);
    }
}
