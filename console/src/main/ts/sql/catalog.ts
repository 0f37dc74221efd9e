/** The databases, tables and columns that a role can see. */

import { ApiError, request } from "../api/client";
import type { ReadLevel, SqlAnswer } from "../api/types";

/** A table or view. `quoted` is a name as PostgreSQL quotes it for a statement. */
export interface Relation {
  readonly schema: string;
  readonly name: string;
  readonly quoted: string;
  readonly view: boolean;
  readonly columns: readonly { readonly name: string; readonly quoted: string; readonly type: string; readonly key: boolean }[];
}

/** `cut` says that the database has more relations than are listed. */
export interface Catalog {
  readonly databases: readonly string[];
  readonly relations: readonly Relation[];
  readonly cut: boolean;
}

/** The largest number of relations in a catalog. */
export const RELATIONS_MAX = 2000;

// The comments keep the queries out of Insights.
const QUERIES = `
SET search_path = pg_catalog;
SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND has_database_privilege(oid, 'CONNECT') ORDER BY 1 /* omnisql */;
SELECT json_build_object(
  'schema', n.nspname, 'name', c.relname, 'quoted', format('%I.%I', n.nspname, c.relname), 'view', c.relkind IN ('v', 'm'),
  'columns', ARRAY(
    SELECT json_build_object(
      'name', a.attname, 'quoted', quote_ident(a.attname), 'type', format_type(a.atttypid, a.atttypmod),
      'key', EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary AND a.attnum = ANY (i.indkey)))
    FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum))
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p', 'f', 'v', 'm') AND NOT c.relispartition AND n.nspname !~ '^(pg_|(information_schema|omnisql)$)'
  AND has_schema_privilege(n.oid, 'USAGE')
ORDER BY n.nspname, c.relname LIMIT ${RELATIONS_MAX + 1} /* omnisql */`;

/** Reads the catalog of a database. Fails with an ApiError. */
export async function loadCatalog(database: string, readLevel: ReadLevel, signal: AbortSignal): Promise<Catalog> {
  const { results, error } = await request<SqlAnswer>("sql", {
    body: { sql: QUERIES, database, readLevel },
    timeoutMillis: 40_000,
    signal,
  });
  if (error) throw new ApiError(error.sqlstate, error.message);
  const [, databases = [], relations = []] = results.map((result) => result.rows.map(([text]) => text ?? ""));
  return {
    databases,
    relations: relations.slice(0, RELATIONS_MAX).map((json) => JSON.parse(json) as Relation),
    cut: relations.length > RELATIONS_MAX || results.some((result) => result.cut !== null),
  };
}
