package io.omnisql.base.hba;

import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the fields of one rule. It refuses everything that nodes and routers cannot enforce as PostgreSQL would. */
final class RuleParser {
    private static final int NAME_BYTES_MAX = 63;

    private final Iterator<List<Token>> fields;

    RuleParser(List<List<Token>> fields) {
        this.fields = fields.iterator();
    }

    /** Throws {@link IllegalArgumentException} with the reason. */
    Rule parse() {
        Rule.Type type = type();
        var rule = new Rule(type, names("database"), names("user"), network(), withOptions(method()));
        if (rule.method().needsCertificate() && type != Rule.Type.HOSTSSL) {
            throw new IllegalArgumentException("a rule with a client certificate must have the type hostssl");
        }
        return rule;
    }

    private Rule.Type type() {
        String type = single("connection type").text();
        return switch (type) {
            case "host", "hostnogssenc" -> Rule.Type.HOST; // No connection has GSSAPI encryption.
            case "hostssl" -> Rule.Type.HOSTSSL;
            case "hostnossl" -> Rule.Type.HOSTNOSSL;
            default -> throw unsupported("connection type", type, "use host, hostssl or hostnossl");
        };
    }

    private List<Token> names(String field) {
        List<Token> names = next(field);
        for (Token name : names) {
            if (name.text().startsWith("/")) { // Quotes do not change this.
                throw unsupported("regular expression", name.text(), "list the names");
            }
            if (name.hasPrefix("@")) {
                throw unsupported("file", name.text(), "list the names");
            }
            int bytes = name.text().getBytes(StandardCharsets.UTF_8).length - (name.hasPrefix("+") ? 1 : 0);
            if (bytes == 0 || bytes > NAME_BYTES_MAX) {
                throw new IllegalArgumentException("the name of a " + field + " has 1 to " + NAME_BYTES_MAX + " bytes");
            }
        }
        return List.copyOf(names);
    }

    private @Nullable Network network() {
        Token address = single("address");
        if (address.is("all")) {
            return null;
        }
        String[] parts = address.text().split("/", 2);
        if (!Network.isAddress(parts[0])) {
            throw unsupported("address", address.text(), "use all, or IP addresses such as 10.0.0.0/8");
        }
        return parts.length == 2
                ? Network.withPrefix(parts[0], parts[1])
                : Network.withMask(parts[0], single("mask").text());
    }

    private Method method() {
        String method = single("method").text();
        return switch (method) {
            case "scram-sha-256", "md5" ->
                Method.PASSWORD; // PostgreSQL's md5 uses SCRAM for a role with a SCRAM verifier.
            case "cert" -> Method.OWN_CERTIFICATE;
            case "reject" -> Method.REJECT;
            default -> throw unsupported("method", method, "use scram-sha-256, cert or reject");
        };
    }

    private Method withOptions(Method plain) {
        Method method = plain;
        while (fields.hasNext()) {
            method = withOption(method, single("option").text());
        }
        return method;
    }

    private static Method withOption(Method method, String option) {
        if (option.equals("clientcert=verify-ca") && method == Method.PASSWORD) {
            return Method.PASSWORD_AND_ANY_CERTIFICATE;
        }
        if (option.equals("clientcert=verify-full") && method == Method.PASSWORD) {
            return Method.PASSWORD_AND_OWN_CERTIFICATE;
        }
        if (option.equals("clientname=CN")
                || (option.equals("clientcert=verify-full") && method.needsOwnCertificate())) {
            return method;
        }
        throw unsupported(
                "option", option, "scram-sha-256 takes either clientcert=verify-ca or clientcert=verify-full");
    }

    private Token single(String field) {
        List<Token> tokens = next(field);
        if (tokens.size() > 1) {
            throw new IllegalArgumentException("the " + field + " cannot be a list");
        }
        return tokens.getFirst();
    }

    private List<Token> next(String field) {
        if (!fields.hasNext()) {
            throw new IllegalArgumentException("the " + field + " is missing");
        }
        return fields.next();
    }

    private static IllegalArgumentException unsupported(String kind, String text, String advice) {
        return new IllegalArgumentException(kind + " \"" + text + "\" is not supported; " + advice);
    }
}
