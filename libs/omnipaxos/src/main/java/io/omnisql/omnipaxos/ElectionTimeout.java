package io.omnisql.omnipaxos;

/**
 * How many heartbeat rounds in a row this node's leader may stay unproven. Normally one such round is enough to give the leader up. The
 * timeout grows where silence has proved to be a bad sign of a loss, and returns by itself. A leader that has worked and then is lost
 * changes nothing. The rounds themselves keep their length, so nodes with different timeouts work together.
 */
final class ElectionTimeout {
    static final int ROUNDS_MAX = 10;

    /** After so many rounds without a reason for its length, the timeout is halved. */
    static final int ROUNDS_UNTIL_DECAY = 60;

    /** An election has failed if its winner falls silent after fewer proven rounds. */
    private static final int ROUNDS_OF_WORKING_LEADER = 3;

    private int learned = 1;
    private int roundsWithoutReason;
    private int provenRoundsSinceExpiry = ROUNDS_OF_WORKING_LEADER;
    private boolean isOverloaded;

    int rounds() {
        return isOverloaded ? ROUNDS_MAX : learned;
    }

    /** An overloaded host pauses for unpredictable times, and a change of the leader would take long there. */
    void setOverloaded(boolean isOverloaded) {
        this.isOverloaded = isOverloaded;
    }

    /** The leader is proven, after so many rounds since its last proof. An absence that no timeout would have bridged teaches nothing. */
    void onProven(int missedRounds) {
        provenRoundsSinceExpiry = Math.min(provenRoundsSinceExpiry + 1, ROUNDS_OF_WORKING_LEADER);
        if (missedRounds > 0 && missedRounds < ROUNDS_MAX) {
            raiseTo(2 * missedRounds + 1);
        }
    }

    /** This node, as a follower, gives its silent leader up. */
    void onExpired() {
        if (provenRoundsSinceExpiry < ROUNDS_OF_WORKING_LEADER) {
            raiseTo(2 * learned);
        }
        provenRoundsSinceExpiry = 0;
    }

    void onRoundEnded() {
        roundsWithoutReason++;
        if (roundsWithoutReason >= ROUNDS_UNTIL_DECAY) {
            roundsWithoutReason = 0;
            learned = Math.max(1, learned / 2);
        }
    }

    private void raiseTo(int rounds) {
        if (rounds >= learned) {
            learned = Math.min(rounds, ROUNDS_MAX);
            roundsWithoutReason = 0;
        }
    }
}
