package io.omnisql.operator.plan.status;

import java.util.List;

/** The state of the objects for the Prometheus operator. The database does not need them, so a failure here stops nothing else. */
public sealed interface Monitoring {
    /** The spec does not ask for them. */
    record NotWanted() implements Monitoring {}

    /** They exist as specified. */
    record InPlace() implements Monitoring {}

    /** The API server does not know these kinds. */
    record Unknown(List<String> kinds) implements Monitoring {}

    /** The API server knows the kinds but rejected the objects. */
    record Refused(String why) implements Monitoring {}
}
