package io.omnisql.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.api.client.Result;
import io.omnisql.postgres.protocol.BackendMessage.Column;
import io.omnisql.postgres.protocol.ErrorFields;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

class ResultJsonTest {
    private static Column column(String name, int type) {
        return new Column(name, 0, 0, type, -1, -1, 0);
    }

    private static List<byte @Nullable []> row(@Nullable String... values) {
        return Arrays.stream(values)
                .<byte @Nullable []>map(value -> value == null ? null : value.getBytes(UTF_8))
                .toList();
    }

    private static String json(List<Column> columns, List<List<byte @Nullable []>> rows) throws JacksonException {
        return json(new Result("SELECT " + rows.size(), columns, rows, List.of()));
    }

    private static String json(Result result) throws JacksonException {
        var response = new SqlResponse(Outcome.DONE, List.of(ResultTable.of(result)), 5L);
        return new String(new JsonMapper().writeValueAsBytes(response), UTF_8);
    }

    @Test
    void writesTheCommandTag() throws JacksonException {
        assertThat(json(new Result("INSERT 0 1", null, List.of(), List.of())))
                .isEqualTo("{\"outcome\":\"done\",\"results\":[{\"command\":\"INSERT 0 1\"}],\"applied_index\":5}");
    }

    @Test
    void writesColumnsAndRows() throws JacksonException {
        var described = List.of(column("id", 23), column("name", 25));

        String json = json(described, List.of(row("1", "a\"b"), row("2", null)));

        assertThat(json)
                .contains("\"columns\":[{\"name\":\"id\",\"type\":\"int4\",\"type_oid\":23},"
                        + "{\"name\":\"name\",\"type\":\"text\",\"type_oid\":25}]")
                .contains("\"rows\":[[1,\"a\\\"b\"],[2,null]]");
    }

    @Test
    void separatesJsonValuesFromTheirNeighbours() {
        var described = List.of(column("a", 3802), column("b", 114), column("c", 25));

        assertThat(json(described, List.of(row("{\"é\": 1}", "[]", "😀\n"), row("1", "2", ""))))
                .contains("\"rows\":[[{\"é\": 1},[],\"😀\\n\"],[1,2,\"\"]]");
    }

    @Test
    void writesColumnsOfAnEmptyResult() throws JacksonException {
        assertThat(json(List.of(column("id", 23)), List.of())).contains("\"rows\":[]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "16   | t                       | true",
                "16   | f                       | false",
                "20   | 9007199254740993        | 9007199254740993",
                "21   | -1                      | -1",
                "701  | 1.5e+300                | 1.5e+300",
                "701  | NaN                     | \"NaN\"",
                "701  | -Infinity               | \"-Infinity\"",
                "1700 | 0.10                    | 0.10",
                "1700 | 123456789012345678901.5 | 123456789012345678901.5",
                "1700 | NaN                     | \"NaN\"",
                "3802 | {\"a\": [1, 2.50]}      | {\"a\": [1, 2.50]}",
                "114  | null                    | null",
                "25   | 12                      | \"12\"",
                "1184 | 2026-01-01 00:00:00+00  | \"2026-01-01 00:00:00+00\"",
                "1007 | {1,2}                   | \"{1,2}\"",
                "99999| mood                    | \"mood\""
            })
    void keepsAllDigitsOfEachType(int type, String text, String expected) throws JacksonException {
        var described = List.of(column("c", type));

        assertThat(json(described, List.of(row(text)))).contains("\"rows\":[[" + expected + "]]");
    }

    @Test
    void keepsNotices() throws JacksonException {
        var notice = ErrorFields.notice("NOTICE", "00000", "relation exists");

        assertThat(json(new Result("CREATE TABLE", null, List.of(), List.of(notice))))
                .contains(
                        "\"notices\":[{\"severity\":\"NOTICE\",\"sqlstate\":\"00000\",\"message\":\"relation exists\"}]");
    }

    @Test
    void errorOfTheNodeNamesNoStatement() {
        ErrorResponse response = ErrorResponse.of(ErrorFields.error("57P03", "no leader"), 0);

        assertThat(response.outcome()).isEqualTo(Outcome.NOT_DONE);
        assertThat(response.error().statementIndex()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "42601,400", "22012,400", "0A000,400", "P0001,400", "08P01,400", "28P01,401", "42501,403", "23505,409",
                "40001,409",
        "54000,413", "XX000,500", "58030,500", "53300,503", "57P03,503", "08006,503", "57014,504", "40003,504", "'',500"
    })
    void choosesTheStatusByTheSqlState(String sqlState, int status) {
        assertThat(HttpStatus.of(sqlState).getStatusCode()).isEqualTo(status);
    }
}
