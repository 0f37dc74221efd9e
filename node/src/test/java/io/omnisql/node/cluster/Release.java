package io.omnisql.node.cluster;

import io.omnisql.testkit.ReleaseBuild;
import java.io.IOException;
import java.nio.file.Path;

/** An earlier release of the node. */
enum Release {
    /** Its log carries SQL text, in which it has replaced now() and the like. */
    STATEMENTS("40b2b763e0884c00bae26a877ffe9403b568dee9"),
    /** Its log carries SQL text and row changes. */
    ROW_CHANGES("bde4d8f243f21baddab253f45e2e6da0a99788d7"),
    /** The first one with a router. */
    FIRST_SHARDED(ReleaseBuild.FIRST_SHARDED),
    /** Release 0.1.0. */
    RELEASE_0_1(ReleaseBuild.RELEASE_0_1),
    /** The last release. */
    LATEST(ReleaseBuild.LATEST);

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    /** Returns the program. Skips the test if the repository lacks the commit. */
    Path jar() throws IOException {
        return new ReleaseBuild(commit).node();
    }
}
