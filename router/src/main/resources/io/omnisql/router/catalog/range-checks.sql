-- Refuses what would show that a sharded table is partitioned. Like revised.sql, a router installs this in a group of an earlier revision.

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
    SELECT d.adrelid, format('column %I', a.attname)
    FROM pg_attrdef d JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.adrelid, d.adnum) AND a.attgenerated <> ''
    WHERE age(d.xmin) <= 0 AND EXISTS (
      SELECT FROM pg_inherits JOIN pg_attribute ON (attrelid, attname) = (inhrelid, a.attname) JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
      WHERE inhparent = d.adrelid AND pg_get_expr(adbin, adrelid) <> pg_get_expr(d.adbin, d.adrelid))
  ) AS missed (owner, object) ON owner = relation;
END $$;
