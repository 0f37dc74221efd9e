package io.omnisql.node.api.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;

/** The answer to a probe, in the format of MicroProfile Health. */
record Health(State status, List<Check> checks) {
    enum State {
        UP,
        DOWN;

        static State of(boolean isUp) {
            return isUp ? UP : DOWN;
        }
    }

    record Check(
            String name,
            State status,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Object> data) {
        static Check of(String name, boolean isUp, Map<String, Object> data) {
            return new Check(name, State.of(isUp), data);
        }
    }

    static Health of(Check... checks) {
        List<Check> all = List.of(checks);
        return new Health(State.of(all.stream().allMatch(check -> check.status == State.UP)), all);
    }
}
