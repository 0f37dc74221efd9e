package io.omnisql.operator.apiserver;

import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import io.javaoperatorsdk.operator.processing.event.source.informer.TransformingItemStore;

/** The worst case of a controller's cache: no status that the operator has written ever arrives in it. */
final class LaggingCache {
    private LaggingCache() {}

    static <T extends CustomResource<?, ?>> ItemStore<T> create() {
        return new TransformingItemStore<>(resource -> {
            resource.setStatus(null);
            return resource;
        });
    }
}
