-- Refuses what would show that a sharded table is partitioned.

-- DDL with ONLY changes a table without its ranges. This looks only at what the transaction has defined, so an older fault blocks no change.
CREATE OR REPLACE FUNCTION omnisql.check_ranges() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM omnisql.unsupported(format('this change of %s would not reach the ranges of table %s', object, relation), 'Leave ONLY out.')
  FROM omnisql.sharded_table JOIN (
    SELECT indrelid, format('index %s', indexrelid::regclass) FROM pg_index WHERE NOT indisvalid AND age(xmin) <= 0
    UNION ALL
    SELECT t.tgrelid, format('trigger %I', t.tgname) FROM pg_trigger t JOIN pg_trigger part ON part.tgparentid = t.oid
    WHERE part.tgenabled <> t.tgenabled AND age(t.xmin) <= 0
    UNION ALL
    SELECT inhparent, format('constraint %I', conname) FROM pg_constraint c JOIN pg_inherits ON inhrelid = conrelid
    WHERE contype IN ('c', 'n') AND coninhcount = 0 AND age(c.xmin) <= 0
    UNION ALL
    SELECT d.adrelid, format('column %I', a.attname)
    FROM pg_attrdef d JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.adrelid, d.adnum) AND a.attgenerated <> ''
    WHERE age(d.xmin) <= 0 AND EXISTS (
      SELECT FROM pg_inherits JOIN pg_attribute ON (attrelid, attname) = (inhrelid, a.attname) JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
      WHERE inhparent = d.adrelid AND pg_get_expr(adbin, adrelid) <> pg_get_expr(d.adbin, d.adrelid))
  ) AS missed (owner, object) ON owner = relation;
  -- The other table would have rows outside group 1, and take the place of the sharded one in triggers and errors.
  PERFORM omnisql.unsupported(format('sharded table %s cannot be a partition', relation), 'Copy its rows into a new partition.')
  FROM omnisql.sharded_table JOIN pg_inherits i ON inhrelid = relation WHERE age(i.xmin) <= 0;
  -- No range would take a row without a key.
  PERFORM omnisql.unsupported(format('the shard key of table %s must be NOT NULL', relation), 'Let a value such as 0 stand for no key.')
  FROM omnisql.sharded_table JOIN pg_partitioned_table ON partrelid = relation
  JOIN pg_attribute a ON (attrelid, attnum) = (relation, key) WHERE NOT attnotnull AND age(a.xmin) <= 0;
  -- System columns have negative numbers.
  PERFORM omnisql.unsupported(format('%s of sharded table %s uses a system column, but each range has its own', object, relation), 'Use a constant.')
  FROM omnisql.sharded_table JOIN (
    SELECT conrelid, format('constraint %I', conname), conbin FROM pg_constraint WHERE age(xmin) <= 0
    UNION ALL SELECT adrelid, 'a generated column', adbin FROM pg_attrdef WHERE age(xmin) <= 0
    UNION ALL SELECT tgrelid, format('trigger %I', tgname), tgqual FROM pg_trigger WHERE age(xmin) <= 0
  ) AS expressions (owner, object, tree) ON owner = relation WHERE tree::text ~ ':varattno -';
END $$;

-- PostgreSQL moves a row to another partition as a DELETE and an INSERT, and fires the triggers of those.
CREATE OR REPLACE FUNCTION omnisql.check_new_key() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET extra_float_digits = 3 AS $$
DECLARE
  stays boolean;
BEGIN
  EXECUTE format('SELECT %s FROM (SELECT ($1).*) AS changed', pg_get_partition_constraintdef(tg_relid)) INTO stays USING NEW;
  PERFORM omnisql.unsupported(format('a row of table %s cannot move to another range, because its triggers would not see an update',
                                     pg_partition_root(tg_relid)), 'Delete the row, and insert it with the new key.') WHERE NOT stays;
  RETURN NEW;
END $$;

-- Gives that check to the tables with other row triggers than BEFORE UPDATE. By its name it fires after those, which can change the key.
CREATE OR REPLACE FUNCTION omnisql.guard_keys() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM omnisql.run_all(ARRAY(
    SELECT format(CASE WHEN is_needed THEN 'CREATE OR REPLACE TRIGGER "~omnisql_key" BEFORE UPDATE ON %s FOR EACH ROW'
                                           ' WHEN (OLD.%2$I <> NEW.%2$I) EXECUTE FUNCTION omnisql.check_new_key()'
                       ELSE 'DROP TRIGGER "~omnisql_key" ON %s' END, relation, attname)
    FROM omnisql.sharded_table JOIN pg_attribute ON (attrelid, attnum) = (relation, key) AND atttypid < 16384
    -- A client can register any relation itself. One that cannot get the trigger would block all DDL and the revision.
    JOIN pg_partitioned_table ON (partrelid, partattrs[0], partstrat) = (relation, key, 'r')
    LEFT JOIN pg_trigger own ON (own.tgrelid, own.tgname) = (relation, '~omnisql_key'),
    -- The bits of tgtype: 1 ROW, 2 BEFORE, 16 UPDATE.
    LATERAL (SELECT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = relation AND NOT tgisinternal AND tgenabled IN ('O', 'A')
                                                     AND tgtype & 1 = 1 AND tgtype <> 1 | 2 | 16)) AS triggers (is_needed)
    WHERE CASE WHEN is_needed THEN own.tgenabled IS DISTINCT FROM 'O' ELSE own.oid IS NOT NULL END ORDER BY id));
END $$;
SELECT omnisql.guard_keys();
