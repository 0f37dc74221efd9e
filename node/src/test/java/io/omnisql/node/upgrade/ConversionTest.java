package io.omnisql.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.upgrade.schema.Schemas;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.PostgresPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Converts one data folder from PostgreSQL 17 to 18, without a cluster. */
@NeedsPostgres17
class ConversionTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String DATABASE = "postgres";

    private static final String FIRST_ROLE = """
            CREATE ROLE app; GRANT ALL ON DATABASE postgres TO app; GRANT ALL ON SCHEMA public TO app;
            SET ROLE app; SET search_path = public;
            CREATE FUNCTION rate(int DEFAULT 2) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
                IF (SELECT rolsuper FROM pg_roles WHERE rolname = current_user) THEN RAISE 'called by a superuser'; END IF;
                RETURN $1;
            END $$;
            """;

    private static final String APPLICATION = """
            CREATE EXTENSION ltree; CREATE EXTENSION pg_trgm; CREATE EXTENSION citext; CREATE EXTENSION unaccent;
            COMMENT ON EXTENSION ltree IS 'Trees';
            CREATE TABLE mine (n int); CREATE TYPE pair AS (a int, b int);
            ALTER EXTENSION unaccent ADD TABLE mine; ALTER EXTENSION unaccent ADD TYPE pair;
            CREATE FUNCTION words(text) RETURNS tsvector IMMUTABLE RETURN to_tsvector('simple', $1);
            CREATE FUNCTION gross(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 * public.rate(3)';
            CREATE FUNCTION tuned() RETURNS int SET default_table_access_method = heap SET work_mem = '1MB' RETURN 1;
            CREATE DOMAIN past AS timestamptz CHECK (VALUE <= now());
            CREATE TABLE city (id serial PRIMARY KEY, path ltree, name text, since past, stored tsvector,
                               fee int GENERATED ALWAYS AS (gross(id)) STORED);
            INSERT INTO city (path, name, since) SELECT 'Welt.Ägypten.Ort', 'Ägypten', now() FROM generate_series(1, 2000);
            CREATE INDEX by_path ON city USING gist (path);
            CREATE INDEX by_trigram ON city USING gin (name gin_trgm_ops);
            CREATE INDEX by_word ON city USING gin (to_tsvector('simple', name));
            CREATE INDEX by_wrapper ON city USING gin (words(name));
            CREATE INDEX by_rate ON city (rate(id));
            CREATE INDEX by_stored ON city USING gin (stored);
            CREATE INDEX by_case ON city (lower(name)) WHERE id > 5;
            ALTER INDEX by_case DEPENDS ON EXTENSION citext;
            ANALYZE city""";

    /** The function is not immutable, but its index works while all clients have the same settings. */
    private static final String WITH_SETTINGS = """
            ; CREATE FUNCTION entry(timestamptz) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN concat($1, to_tsvector('cities')); END $$;
            CREATE TABLE visit AS SELECT timestamptz '2020-03-01 23:30 UTC' AS at;
            CREATE INDEX by_zone ON visit (entry(at));
            RESET ROLE; ALTER DATABASE postgres SET TimeZone = 'Asia/Tokyo'; ALTER ROLE app SET DateStyle = German;
            ALTER DATABASE postgres SET default_text_search_config = 'public.dropped'""";

    /** The German stem of "System" is "syst" in 17, and "system" in 18. */
    private static final String STEMS = """
            CREATE FUNCTION stem(text) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT (ts_lexize('german_stem', $1))[1] $$;
            CREATE FUNCTION escape() RETURNS text LANGUAGE plpgsql AS $$ BEGIN
                BEGIN RESET ROLE; EXCEPTION WHEN insufficient_privilege THEN NULL; END;
                RETURN current_user;
            END $$;
            CREATE FUNCTION signed(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN escape() || ':' || stem($1); END $$;
            CREATE FUNCTION forbid() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'a trigger has fired'; END $$;
            CREATE TABLE article (id int, title text, words tsvector GENERATED ALWAYS AS (to_tsvector('german', title)) STORED)
                PARTITION BY HASH (id);
            CREATE TABLE article_0 PARTITION OF article FOR VALUES WITH (MODULUS 2, REMAINDER 0);
            CREATE TABLE article_1 PARTITION OF article FOR VALUES WITH (MODULUS 2, REMAINDER 1);
            INSERT INTO article SELECT generate_series(1, 10), 'Ein neues System';
            CREATE INDEX ON article USING gin (words);
            CREATE INDEX ON article USING gin (to_tsvector('german', title));
            CREATE VIEW headline AS SELECT words FROM article;
            CREATE TRIGGER forbid BEFORE UPDATE ON article FOR EACH ROW EXECUTE FUNCTION forbid();
            CREATE TABLE hidden (word text, signed text GENERATED ALWAYS AS (signed(word)) STORED);
            CREATE TABLE unchanged (word text, folded text GENERATED ALWAYS AS (stem(word)) STORED);
            INSERT INTO unchanged VALUES ('Wetter');
            INSERT INTO hidden VALUES ('System');
            SET ROLE app;
            ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY""";

    private static final String FILE = "SELECT pg_relation_filenode('public.unchanged')";

    private static final String FUNCTIONS =
            "SELECT pg_get_functiondef(oid) FROM pg_proc WHERE proowner = 'app'::regrole ORDER BY proname";

    private OneMember host;
    private MemberState state;

    @BeforeEach
    void describeTheUpgrade(@TempDir Path folder) throws IOException {
        String next = System.getenv().getOrDefault("OMNISQL_TEST_POSTGRES_NEXT_PROGRAMS", "");
        assumeTrue(Files.exists(Path.of(next, "pg_upgrade")), "SKIPPED: this test needs a complete PostgreSQL 18");
        var former = new Installation(PostgresVersion.V17, PostgresPrograms.path(""));
        Attempt attempt = OneMember.attempt(new Installation(PostgresVersion.V18, next), true);
        state = new MemberState(attempt, former, Stage.CONVERTING, Vote.NONE, 1, null, false, null);
        host = new OneMember(folder, Map.of("max_replication_slots", "12", "fsync", "off"));
        Files.createDirectories(folder.resolve("postgresql/previous"));
    }

    @FunctionalInterface
    private interface Work {
        void run(PostgresServer server) throws IOException;
    }

    private void inOldData(String script, Work work) throws IOException {
        try (PostgresServer old = host.openOwn(state.former(), Maintenance.PARAMETERS)) {
            old.initialise();
            Maintenance.run(old, () -> {
                try (JdbcSession session = old.queries().open(DATABASE, TIMEOUT)) {
                    session.execute(script);
                }
                work.run(old);
            });
        }
    }

    private static List<String> query(PostgresServer server, String... statements) throws IOException {
        return queryIn(server, DATABASE, statements);
    }

    private static List<String> queryIn(PostgresServer server, String database, String... statements)
            throws IOException {
        try (JdbcSession session = server.queries().open(database, TIMEOUT)) {
            List<String> rows = List.of();
            for (String statement : statements) {
                rows = session.list(statement, row -> row.getString(1));
            }
            return rows;
        }
    }

    @Test
    void newDataHaveWorkingIndexesTheirOwnersFunctionsAndOrigins() throws IOException {
        var functions = new ArrayList<String>();
        inOldData(FIRST_ROLE + APPLICATION + WITH_SETTINGS, old -> {
            functions.addAll(query(old, FUNCTIONS));
            Schemas schemas = state.attempt().schemas(old, TIMEOUT);
            assertThat(schemas.obstacles()).isEmpty();
            assertThat(schemas.forecast())
                    .map(text -> text.replaceFirst("database postgres: the \\w+ public.(\\S+) .*", "$1"))
                    .containsExactly(
                            "city.stored",
                            "city.fee",
                            "by_case",
                            "by_path",
                            "by_rate",
                            "by_trigram",
                            "by_word",
                            "by_wrapper",
                            "by_zone");
        });

        var conversion = new Conversion(host, state);
        conversion.link();
        conversion.complete();
        conversion.complete(); // As after a crash.

        assertThat(new UpgradeFolder(host.folder()).warnings())
                .satisfiesExactly(
                        text -> assertThat(text).contains("citext no longer belongs to app", "declared to depend"),
                        text -> assertThat(text).contains("public.city.stored keeps the lexemes"));
        try (PostgresServer next = host.openNext(state.attempt().target(), Maintenance.PARAMETERS)) {
            Maintenance.run(next, () -> assertConverted(next, functions));
        }
    }

    private static void assertConverted(PostgresServer next, List<String> functions) throws IOException {
        assertThat(query(
                        next,
                        "SET ROLE app; SET search_path = public; SET enable_seqscan = off",
                        "SELECT count(*) FROM city WHERE path ~ '*.Ägypten.*'"))
                .containsExactly("2000");
        assertThat(query(
                        next,
                        "SET ROLE app; SET search_path = public; SET enable_seqscan = off",
                        "SELECT count(*) FROM visit WHERE entry(at) = $$02.03.2020 08:30:00 JST'citi':1$$"))
                .containsExactly("1");
        assertThat(query(next, FUNCTIONS)).isEqualTo(functions);
        assertThat(query(next, "SHOW max_active_replication_origins")).containsExactly("12");
        assertThat(query(next, "SELECT to_regclass('public.by_case')")).containsExactly("public.by_case");
        assertThat(query(next, "SELECT obj_description(oid) FROM pg_extension WHERE extname = 'ltree'"))
                .containsExactly("Trees");
        assertThat(query(
                        next,
                        "SET ROLE app; ALTER EXTENSION ltree UPDATE; ALTER EXTENSION pg_trgm UPDATE; DROP EXTENSION unaccent",
                        "SELECT concat(to_regclass('public.mine'), to_regproc('public.unaccent_init'))"))
                .containsExactly("");
    }

    @Test
    void ownersComputeIndexesAndGeneratedColumnsAgainWithTheCLibraryToo() throws IOException {
        var file = new ArrayList<String>();
        inOldData("CREATE DATABASE news TEMPLATE template0 LOCALE_PROVIDER libc LOCALE 'C'", old -> {
            queryIn(old, "news", FIRST_ROLE.replace("postgres", "news") + STEMS);
            file.addAll(queryIn(old, "news", FILE));
            assertThat(new Schemas(old, TIMEOUT, false).obstacles()).isEmpty();
        });

        var conversion = new Conversion(host, state);
        conversion.link();
        conversion.complete();

        assertThat(new UpgradeFolder(host.folder()).warnings()).isEmpty();
        try (PostgresServer next = host.openNext(state.attempt().target(), Maintenance.PARAMETERS)) {
            Maintenance.run(next, () -> {
                for (String words : List.of("words", "to_tsvector('german', title)")) {
                    String search = "SELECT count(*) FROM public.article WHERE to_tsquery('german', 'System') @@ ";
                    assertThat(queryIn(next, "news", "SET enable_seqscan = off", search + words))
                            .containsExactly("10");
                }
                assertThat(queryIn(next, "news", "SELECT signed FROM public.hidden"))
                        .containsExactly("app:system");
                assertThat(queryIn(next, "news", FILE)).isEqualTo(file);
                assertThat(queryIn(next, "news", "SELECT matviewname FROM pg_matviews"))
                        .isEmpty();
            });
        }
    }

    @Test
    void storedLexemesNeedAChoiceAndAMisplacedRowFailsTheConversion() throws IOException {
        String objects = """
                CREATE TYPE search AS (wanted tsquery[]);
                CREATE TABLE saved (search search);
                CREATE MATERIALIZED VIEW digest AS SELECT to_tsvector('german', 'System') AS words;
                CREATE TABLE part (title text, words tsvector GENERATED ALWAYS AS (to_tsvector('german', title)) STORED);
                CREATE TABLE whole (part part);
                CREATE TABLE word (word text) PARTITION BY LIST (((ts_lexize('german_stem', word))[1]));
                CREATE TABLE word_syst PARTITION OF word FOR VALUES IN ('syst');
                INSERT INTO word VALUES ('System')""";
        inOldData(FIRST_ROLE + objects, old -> {
            var undecided = new Schemas(old, TIMEOUT, false);
            assertThat(undecided.obstacles())
                    .singleElement()
                    .asString()
                    .contains("--keep-lexemes")
                    .endsWith("public.digest.words, public.saved.search, public.whole.part, public.part.words");
            assertThatThrownBy(undecided::prepare).hasMessageContaining("--keep-lexemes");
        });

        var conversion = new Conversion(host, state);
        conversion.link();

        assertThatThrownBy(conversion::complete).hasMessageContainingAll("word_syst", "belongs to another partition");
    }

    @Test
    void codeThatTheSuperuserWouldRunIsRefused() throws IOException {
        String objects = """
                CREATE DOMAIN rated AS int CONSTRAINT own CHECK (rate(VALUE) > 0);
                CREATE DOMAIN lucky AS float8 CONSTRAINT built_in CHECK (VALUE > random());
                CREATE FUNCTION twice(int) RETURNS int RETURN 2 * $1;
                CREATE TABLE foreseen (n int, fee int GENERATED ALWAYS AS (n * rate()) STORED);
                CREATE INDEX inlined ON foreseen (twice(n));
                CREATE TABLE unforeseen (n int, fee int GENERATED ALWAYS AS (n * rate(1 + 1)) STORED)""";
        inOldData(FIRST_ROLE + objects, old -> {
            Schemas schemas = state.attempt().schemas(old, TIMEOUT);
            assertThat(schemas.obstacles())
                    .satisfiesExactly(
                            text -> assertThat(text).contains("public.rate(integer)", "fee of table public.foreseen"),
                            text -> assertThat(text).contains("own of the domain public.rated"),
                            text -> assertThat(text).contains("random()", "built_in of the domain public.lucky"),
                            text -> assertThat(text).contains("public.twice(integer)", "index public.inlined"));
            assertThatThrownBy(schemas::prepare).hasMessageContaining("as superuser");
            query(old, "DROP TABLE public.foreseen; DROP DOMAIN public.rated, public.lucky");
        });

        assertThatThrownBy(new Conversion(host, state)::link)
                .hasMessageContainingAll("was kept from calling a function", "TABLE unforeseen")
                .hasMessageNotContaining("called by a superuser");
    }
}
