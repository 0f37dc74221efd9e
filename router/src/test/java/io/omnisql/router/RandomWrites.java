package io.omnisql.router;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/** Seeded writes to two reference tables and two sharded ones, which are linked by cascades, and whose triggers write to further tables. */
final class RandomWrites {
    static final List<String> TABLES = List.of("region", "country", "shop", "sale", "shop_log", "country_log");
    static final String SCHEMA = """
            CREATE TABLE region (id int PRIMARY KEY, countries int NOT NULL DEFAULT 0);
            CREATE TABLE country (id int PRIMARY KEY, region int REFERENCES region ON UPDATE CASCADE ON DELETE CASCADE, n int DEFAULT 0,
                twice int GENERATED ALWAYS AS (2 * n) STORED, note text);
            CREATE TABLE shop (k int PRIMARY KEY, country int REFERENCES country ON UPDATE CASCADE ON DELETE CASCADE, n int DEFAULT 0);
            CREATE TABLE sale (k int REFERENCES shop ON DELETE CASCADE, line int, region int REFERENCES region ON DELETE SET NULL, PRIMARY KEY (k, line));
            CREATE TABLE shop_log (k int, operation text, country int);
            CREATE TABLE country_log (id int, operation text);
            CREATE FUNCTION log_shop() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                INSERT INTO shop_log VALUES (OLD.k, TG_OP || TG_TABLE_NAME, NEW.country); RETURN NULL; END $$;
            CREATE TRIGGER log AFTER UPDATE OR DELETE ON shop FOR EACH ROW EXECUTE FUNCTION log_shop();
            CREATE FUNCTION log_country() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                NEW.n := NEW.n + 1;
                INSERT INTO country_log VALUES (NEW.id, TG_OP);
                UPDATE region SET countries = countries + 1 WHERE id = NEW.region AND TG_OP = 'INSERT';
                RETURN NEW; END $$;
            CREATE TRIGGER log BEFORE INSERT OR UPDATE ON country FOR EACH ROW EXECUTE FUNCTION log_country();
            CREATE FUNCTION check_sale() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              NEW.region := coalesce(NEW.region, (SELECT min(id) FROM region));
              RETURN CASE WHEN NEW.line % 7 <> 0 THEN NEW END; END $$;
            CREATE TRIGGER complete BEFORE INSERT ON sale FOR EACH ROW EXECUTE FUNCTION check_sale();
            INSERT INTO region SELECT generate_series(0, 7);
            INSERT INTO country SELECT i, i % 8 FROM generate_series(0, 24) i;
            INSERT INTO shop SELECT 5 * i, i % 25 FROM generate_series(0, 50) i;
            INSERT INTO sale SELECT k, line, (k + line) % 8 FROM shop, generate_series(1, 2) line""";
    static final String SHARDING = """
            CALL omnisql.shard_table('sale', 'k', '{100,200}');
            CALL omnisql.shard_table('shop', 'k', together_with => 'sale');
            CALL omnisql.shard_table('shop_log', 'k', together_with => 'shop')""";

    /** R, C and K stand for a region, a country and a shard key. */
    private static final List<String> FORMS = List.of(
            "INSERT INTO region VALUES (#R), (#R) ON CONFLICT DO NOTHING RETURNING *",
            "UPDATE region SET id = #R WHERE id = #R RETURNING id",
            "DELETE FROM region WHERE id = #R AND id > #R RETURNING *",
            "INSERT INTO country VALUES (#C, #R) RETURNING *",
            "INSERT INTO country VALUES (#C, #R) ON CONFLICT (id) DO UPDATE SET region = excluded.region RETURNING *",
            "MERGE INTO country USING (VALUES (#C)) v (i) ON id = i WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (i) RETURNING id",
            "UPDATE country SET id = #C WHERE id = #C RETURNING *",
            "UPDATE country SET note = concat(id, E'\\n\\\\\"ä,)') WHERE id < #C RETURNING *",
            "UPDATE country SET n = (SELECT count(*) FROM shop) WHERE id = #C RETURNING *",
            "INSERT INTO shop VALUES (#K, #C) RETURNING *",
            "INSERT INTO shop SELECT (#K + 55 * id) % 300, id FROM country WHERE id > #C ON CONFLICT DO NOTHING RETURNING *",
            "UPDATE shop SET country = #C WHERE k = #K RETURNING *",
            "UPDATE shop SET n = n + 1 WHERE k > #K RETURNING *",
            "DELETE FROM shop WHERE k IN (#K, #K) RETURNING *",
            "INSERT INTO sale VALUES (#K, #C, #R) RETURNING *",
            "INSERT INTO sale SELECT k, #C FROM shop WHERE k % 50 = #K % 50 ON CONFLICT DO NOTHING RETURNING *",
            "INSERT INTO shop VALUES (#K % 100, #C), (100 + #K, #C) ON CONFLICT (k) DO UPDATE SET n = shop.n + 1 RETURNING *",
            "INSERT INTO shop SELECT k + 100, country FROM shop WHERE k % 100 = #K % 100 ON CONFLICT DO NOTHING RETURNING *",
            "UPDATE shop SET n = n + 1 WHERE k IN (SELECT k FROM shop WHERE k > #K ORDER BY n, k LIMIT 3) RETURNING *",
            "UPDATE shop s SET n = (SELECT max(n) + 1 FROM shop WHERE k <> s.k) WHERE country = #C RETURNING *",
            "DELETE FROM sale WHERE (k, line) IN (SELECT k, line FROM sale WHERE region = #R ORDER BY line, k LIMIT 2) RETURNING *",
            "WITH gone AS (DELETE FROM shop WHERE k IN (#K, #K) RETURNING k)"
                    + " INSERT INTO country_log SELECT line, 'sold' FROM sale WHERE k = ANY (ARRAY(TABLE gone)) RETURNING *",
            "SELECT * FROM shop s, country c LEFT JOIN region r ON r.id = region WHERE k = #K",
            "SELECT region, count(*), sum(s.n) FROM shop s JOIN country c ON c.id = country GROUP BY 1",
            "SELECT c.id, count(k) FROM country c LEFT JOIN shop ON c.id = country GROUP BY 1");

    private final Random random;

    RandomWrites(long seed) {
        this.random = new Random(seed);
    }

    /** A statement that returns rows, in no defined order. */
    String next() {
        return Pattern.compile("#.")
                .matcher(FORMS.get(random.nextInt(FORMS.size())))
                .replaceAll(place -> Integer.toString(
                        switch (place.group()) {
                            case "#R" -> random.nextInt(10);
                            case "#C" -> random.nextInt(30);
                            default -> 5 * random.nextInt(60);
                        }));
    }
}
