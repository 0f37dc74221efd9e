package io.omnisql.cli.system;

/** The exit codes of the command line. Scripts rely on the numbers. */
public enum ExitCode {
    OK(0, "done"),
    FAILED(1, "the request was refused or has failed"),
    USAGE(2, "wrong arguments"),
    UNREACHABLE(3, "no cluster was found, or the node does not answer"),
    UNAUTHORIZED(4, "the admin token is missing or wrong"),
    TIMEOUT(5, "the work did not end in time; it may continue"),
    DEGRADED(
            6,
            "status: the cluster has a leader, but a node is not ready, is not connected, or has a warning; sessions: a node is missing"),
    NO_LEADER(7, "nodes answer, but the cluster has no leader");

    private final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    /** The exit code of the process. */
    public int number() {
        return number;
    }

    /** The text for the help. */
    public String meaning() {
        return meaning;
    }
}
