import assert from "node:assert/strict";
import { it } from "node:test";
import { toCsv, toJson } from "../../main/ts/sql/export.ts";
import { mayBeStored } from "../../main/ts/sql/history.ts";
import { describeOutcomes } from "../../main/ts/sql/outcomes.ts";
import { splitScript } from "../../main/ts/sql/script.ts";

it("exports no text as a formula, and keeps negative numbers", () => {
  const rows = ["=1", "+1", "-1", "@A", " =1", 'a"b', "", null].map((text) => [text, "-5"]);
  const lines = toCsv({
    columns: [
      { name: "=a", type: "text" },
      { name: "n", type: "int4" },
    ],
    rows,
  }).split("\r\n");
  assert.deepEqual(lines, [`"'=a","n"`, `"'=1",-5`, `"'+1",-5`, `"'-1",-5`, `"'@A",-5`, `"' =1",-5`, `"a""b",-5`, `"",-5`, ",-5", ""]);
});

it("exports JSON with all digits and all columns", () => {
  const columns = ["int8", "float8", "bool"].map((type) => ({ name: "a", type }));
  assert.equal(
    toJson({ columns, rows: [["9007199254740993", "NaN", "t"]] }),
    '[\n  {"a": 9007199254740993, "a_2": "NaN", "a_3": true}\n]\n',
  );
});

it("ends no statement in quotes, comments or the body of a function", () => {
  const statements = [`SELECT ';', ";", E'\\';', $a$;$$;$a$`, "/* /* ; */ ; */ SELECT 2", "CREATE FUNCTION f() BEGIN ATOMIC SELECT 1; END"];
  assert.deepEqual(
    splitScript(`${statements.join(";\n")}; -- ;`).map(({ text }) => text),
    statements,
  );
});

it("joins the statements that have the same outcome", () => {
  assert.equal(
    describeOutcomes(["committed", "committed", "failed", "not_run", "not_run"]),
    "Statements 1 to 2: committed. Statement 3: failed. Statements 4 to 5: not run.",
  );
});

it("stores no script with a password", () => {
  assert.deepEqual(["ALTER ROLE a PASSWORD 'b'", "SELECT 'postgresql://a:b@c'", "SELECT 1"].map(mayBeStored), [false, false, true]);
});
