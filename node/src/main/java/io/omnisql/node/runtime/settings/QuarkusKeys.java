package io.omnisql.node.runtime.settings;

import io.omnisql.base.file.TextFile;
import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.PropertyNamesMatcher;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The keys that Quarkus and its extensions read when a node starts. Quarkus itself only logs the others. */
final class QuarkusKeys {
    /** In it each extension lists the interfaces of its settings. */
    private static final String ROOTS = "META-INF/quarkus-config-roots.list";

    private static final PropertyNamesMatcher<?> READ = ConfigMappings.propertyNamesMatcher(roots());

    private QuarkusKeys() {}

    /** Whether this key, without a profile, has an effect. */
    static boolean isRead(String key) {
        return READ.matches(key);
    }

    private static List<ConfigClass> roots() {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        List<ConfigClass> roots = new ArrayList<>();
        try {
            for (URL list : Collections.list(loader.getResources(ROOTS))) {
                try (InputStream in = list.openStream()) {
                    for (String name : TextFile.read(in, ROOTS).lines().toList()) {
                        Class<?> root = loader.loadClass(name);
                        if (root.getAnnotation(ConfigRoot.class).phase() == ConfigPhase.RUN_TIME) {
                            roots.add(ConfigClass.configClass(root));
                        }
                    }
                }
            }
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("the node's libraries are incomplete", e);
        }
        return roots;
    }
}
