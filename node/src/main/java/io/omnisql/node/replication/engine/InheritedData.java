package io.omnisql.node.replication.engine;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;

/** Lets an empty log begin with data that exist already, instead of those of initdb. */
public final class InheritedData {
    private InheritedData() {}

    /** Records durably that the log begins at this index instead of 0. */
    public static void beginAt(Path dataFolder, long index) throws IOException {
        new StateFiles(dataFolder).write(new StateFiles.Base(LogPoint.originAt(index), null));
    }

    /**
     * Records durably that this node must never run initdb.
     *
     * @param hasThem whether its PostgreSQL has these data and was shut down cleanly; otherwise the node waits for a snapshot
     */
    public static void record(Path dataFolder, NodeId self, boolean hasThem) throws IOException {
        var files = new StateFiles(dataFolder);
        files.forbidInitdb();
        files.write(hasThem ? Copy.own(Timeline.newCreator(self, new SecureRandom()), LogPoint.ORIGIN) : Copy.MISSING);
    }

    /** Records durably that this node has a copy of the data with which another one begins the log. */
    public static void recordCopy(Path dataFolder) throws IOException {
        var files = new StateFiles(dataFolder);
        files.forbidInitdb();
        files.write(Copy.FOREIGN);
    }
}
