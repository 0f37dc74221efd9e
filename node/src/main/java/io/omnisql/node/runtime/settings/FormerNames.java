package io.omnisql.node.runtime.settings;

import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.FallbackConfigSourceInterceptor;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Accepts {@code omnisql.founding.*}, the former names of the initial members and the nonce. If both names are set, the source with the
 * higher precedence wins, and within one source the current name.
 */
public final class FormerNames extends FallbackConfigSourceInterceptor {
    private static final long serialVersionUID = 1;
    private static final String CURRENT = "omnisql.bootstrap.";
    private static final String FORMER = "omnisql.founding.";

    /** Called by the service loader. */
    public FormerNames() {
        super(name -> renamed(name, CURRENT, FORMER));
    }

    /** Lists only current names, because the node refuses every name that {@link NodeConfig} lacks. */
    @Override
    public Iterator<String> iterateNames(ConfigSourceInterceptorContext context) {
        Set<String> names = new LinkedHashSet<>();
        context.iterateNames().forEachRemaining(name -> names.add(renamed(name, FORMER, CURRENT)));
        return names.iterator();
    }

    private static String renamed(String name, String from, String to) {
        String rest = name.startsWith(from) ? name.substring(from.length()) : "";
        return rest.equals("members") || rest.startsWith("members[") || rest.equals("nonce") ? to + rest : name;
    }
}
