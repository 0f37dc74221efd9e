package io.omnisql.admin.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.DatabaseRequest;
import io.omnisql.admin.RoleRequest;
import io.omnisql.admin.SchemaRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

class JsonTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\":[1,-2.5,1e3,4294967296,99999999999999999999],\"\":{\"b\":null},\"c\":[[],{}]}",
                " true ",
                "\"ä\\n\"",
                "null"
            })
    void readsTheSameTreeAsDataBinding(String text) throws IOException {
        assertThat(Json.parse(text)).contains(new ObjectMapper().readTree(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "{", "[1,", "{\"a\":", "{\"a\":1", "{} {}", "]", "<html>"})
    void refusesAllButOneValue(String text) {
        assertThat(Json.parse(text)).isEmpty();
    }

    @Test
    void limitsTheDepth() {
        assertThat(Json.parse("[".repeat(50_000) + "]".repeat(50_000))).isEmpty();
    }

    @Test
    void requestsHaveOnlyTheFieldsThatWereGiven() {
        var extension = new DatabaseRequest.Extension("vector", false, null, null);
        assertThat(Json.compactText(new DatabaseRequest("shop", null, null, List.of(extension))))
                .isEqualTo("{\"name\":\"shop\",\"extensions\":[{\"name\":\"vector\",\"present\":false}]}");
        assertThat(Json.compactText(new SchemaRequest("a", null, null, null))).isEqualTo("{\"name\":\"a\"}");
        assertThat(Json.compactText(new RoleRequest("a", null, "p", true, false, null, 5, null)))
                .isEqualTo(
                        "{\"name\":\"a\",\"password\":\"p\",\"login\":true,\"createdb\":false,\"connectionLimit\":5}");
    }
}
