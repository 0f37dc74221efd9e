/** A result as a CSV or JSON file. */

/** Rows of PostgreSQL's texts; null is NULL. */
export interface Table {
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly rows: readonly (readonly (string | null)[])[];
}

const NUMBER_TYPES = new Set(["int2", "int4", "int8", "float4", "float8", "numeric", "oid"]);
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;
// Spreadsheets skip leading white space, and some take the full-width forms of the signs too.
const FORMULA = /^[\t\r\n]|^\s*[=+\-@＝＋－＠]/;

/** Whether the values of a type are numbers. */
export function isNumberType(type: string): boolean {
  return NUMBER_TYPES.has(type);
}

function csvField(value: string | null, type: string): string {
  if (value === null) return "";
  if (isNumberType(type) && NUMBER.test(value)) return value;
  return `"${FORMULA.test(value) ? "'" : ""}${value.replaceAll('"', '""')}"`;
}

/** RFC 4180 with a header. NULL is an empty field, text is always quoted, and text that a spreadsheet would evaluate gets a leading apostrophe. */
export function toCsv({ columns, rows }: Table): string {
  const header = columns.map((column) => csvField(column.name, "text"));
  const lines = rows.map((row) => columns.map((column, i) => csvField(row[i] ?? null, column.type)));
  return [header, ...lines].map((fields) => `${fields.join(",")}\r\n`).join("");
}

function jsonValue(value: string | null, type: string): string {
  if (value === null) return "null";
  if (type === "bool") return String(value.startsWith("t"));
  if (type === "json" || type === "jsonb" || (isNumberType(type) && NUMBER.test(value))) return value;
  return JSON.stringify(value);
}

function distinct(names: readonly string[]): string[] {
  const taken = new Set<string>();
  for (const name of names) {
    let key = name;
    for (let n = 2; taken.has(key); n++) key = `${name}_${n}`;
    taken.add(key);
  }
  return [...taken];
}

/** An array with an object for each row. Numbers keep all their digits, and a repeated column name gets a suffix such as `_2`. */
export function toJson({ columns, rows }: Table): string {
  const keys = distinct(columns.map((column) => column.name)).map((key) => JSON.stringify(key));
  const objects = rows.map((row) => columns.map((column, i) => `${keys[i] ?? ""}: ${jsonValue(row[i] ?? null, column.type)}`));
  return `[${objects.map((fields) => `\n  {${fields.join(", ")}}`).join(",")}\n]\n`;
}
