package io.omnisql.node.api.insights;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;

/**
 * What the node that makes a report asks each node, as JSON. The answer is {@link Findings}.
 *
 * @param role whose privileges apply
 * @param database the only one of interest; empty for all
 * @param textsOf the ids of statements. If there are any, only their texts are wanted
 * @param textCharsMax the length at which a text is cut
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Question(String role, String database, List<String> textsOf, int textCharsMax) {
    static Question forCounters(String role, String database) {
        return new Question(role, database, List.of(), 0);
    }

    static Question forTexts(String role, List<String> ids, int charsMax) {
        return new Question(role, "", ids, charsMax);
    }
}
