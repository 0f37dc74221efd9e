package io.omnisql.operator.plan.status;

import java.util.List;

/** The result of a comparison of the roles, the schemas or the databases with the spec. A failure here stops nothing else. */
public sealed interface RolesReport {
    /**
     * The comparison was not possible.
     *
     * @param why a sentence for people
     */
    record Unknown(String why) implements RolesReport {}

    /**
     * All of them were compared.
     *
     * @param problems one sentence for each object that could not be changed, without passwords
     */
    record Compared(List<String> problems) implements RolesReport {}
}
