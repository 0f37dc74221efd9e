package io.omnisql.operator.dependent.desired;

/** The role of a node. Each role has its own StatefulSet and settings. */
public enum Role {
    /** A voter, or a learner that will become one. */
    MEMBER("node"),

    /** A read replica. It follows the log and answers reads, but never votes. */
    READER("reader");

    private final String component;

    Role(String component) {
        this.component = component;
    }

    /** Value of the component label. */
    public String component() {
        return component;
    }
}
