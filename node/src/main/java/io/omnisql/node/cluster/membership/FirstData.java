package io.omnisql.node.cluster.membership;

import java.io.IOException;

/** The data with which a new cluster begins. The first initial member prepares them before it creates the cluster. */
public interface FirstData {
    /** The cluster begins empty: its first leader runs initdb. */
    FirstData EMPTY = new FirstData() {
        @Override
        public boolean isRestored() {
            return false;
        }

        @Override
        public boolean isPrepared() {
            return true;
        }

        @Override
        public void prepare() {}

        @Override
        public void adopt() {}

        @Override
        public void abandon() {}
    };

    /** Whether they come from a backup. All initial members must agree on that. */
    boolean isRestored();

    /** Whether the first member may create the cluster. */
    boolean isPrepared();

    /** Tries to prepare them, and blocks meanwhile. Called at the first member, again and again while all initial members are empty. */
    void prepare() throws IOException;

    /** Records durably what this node has of them. Called at each initial member right before it belongs to the cluster. */
    void adopt() throws IOException;

    /** The cluster exists already, so this node will get its data as a new member. */
    void abandon();
}
