package io.omnisql.node.api.console;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Serves the files of the console from the class path. They contain no data of the cluster, so they need no login. Thread-safe. */
final class Pages {
    private static final String FOLDER = "/io/omnisql/console/";
    private static final String INDEX = "index.html";
    private static final Pattern NAME = Pattern.compile("(?:[\\w-]++/){0,3}[\\w-][\\w.-]{0,100}");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "txt", "text/plain; charset=utf-8",
            "json", "application/json",
            "svg", "image/svg+xml",
            "png", "image/png",
            "ico", "image/x-icon",
            "woff2", "font/woff2");

    /** Holds only files that exist. */
    private final Map<String, byte[]> loaded = new ConcurrentHashMap<>();

    /** Answers with the file at this path below the console's address. Blocks. */
    void serve(Call call, String path) throws CallRefusal, IOException {
        String name = path.isEmpty() ? INDEX : path;
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (type == null || !NAME.matcher(name).matches()) {
            throw notFound();
        }
        byte[] content = load(name);
        if (name.equals(INDEX)) {
            BrowserRules.allowPage(call.request().response());
        }
        call.send(type, content);
    }

    private byte[] load(String name) throws CallRefusal, IOException {
        byte[] content = loaded.get(name);
        if (content == null) {
            try (InputStream file = Pages.class.getResourceAsStream(FOLDER + name)) {
                if (file == null) {
                    throw notFound();
                }
                content = file.readAllBytes();
            }
            loaded.put(name, content);
        }
        return content;
    }

    private static CallRefusal notFound() {
        return new CallRefusal(CallRefusal.Reason.NOT_FOUND, "the console has no such file");
    }
}
