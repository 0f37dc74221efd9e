package io.omnisql.session.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShownDataTest {
    @ParameterizedTest
    @CsvSource({"25P01, false", "25001, false", "01000, true"})
    void noticeBeforeItsTagShowsDataUnlessItIsAboutTheBlock(String sqlState, boolean showsData) {
        var frames = new Frames();
        frames.add(BackendMessage.warning(SqlError.of(sqlState, "a warning")));
        var shown = new ShownData();
        assertThat(frames.next()).isTrue();

        shown.add(frames);

        assertThat(shown.take()).isEqualTo(showsData);
    }
}
