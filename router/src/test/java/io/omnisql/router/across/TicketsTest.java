package io.omnisql.router.across;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The count and the order of the ids that one statement has drawn. */
class TicketsTest {
    private final Tickets tickets = new Tickets();

    @Test
    void rollbackTakesBackOnlyTheTicketsOfItsSavepointAndGroup() {
        tickets.redeem(1, "a", 1);
        tickets.follow(1, "SAVEPOINT s2");
        tickets.redeem(1, "a", 2);
        tickets.follow(1, "SAVEPOINT s3");
        tickets.redeem(1, "a", 3);
        tickets.follow(1, "RELEASE SAVEPOINT s3");
        tickets.redeem(2, "a", 4);
        assertThat(tickets.count()).isEqualTo(4);

        tickets.follow(1, "ROLLBACK TO SAVEPOINT s2; RELEASE SAVEPOINT s2");

        assertThat(tickets.count()).isEqualTo(2);
        assertThat(tickets.groupOfLastValues()).isEmpty();
    }

    @Test
    void groupOfTheHighestTicketHasTheLastValuesUntilItDrawsForALowerOne() {
        tickets.redeem(2, "a", 3);
        tickets.redeem(1, "a", 1);
        assertThat(tickets.groupOfLastValues()).hasValue(2);

        tickets.redeem(2, "a", 2);

        assertThat(tickets.groupOfLastValues()).isEmpty();
    }

    @Test
    void noGroupHasTheLastValuesOfSequencesThatEndInDifferentOnes() {
        tickets.redeem(2, "a", 1);
        tickets.redeem(1, "a", 2);
        tickets.redeem(2, "b", 3);

        assertThat(tickets.groupOfLastValues()).isEmpty();
    }
}
