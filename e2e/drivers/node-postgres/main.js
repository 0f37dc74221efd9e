// A client of ../judge.py, which describes its input and output.
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import pg from "pg";

async function insert(db, attempt, part, column) {
  const text = `INSERT INTO entry (attempt, part) VALUES ($1, $2) RETURNING ${column}`;
  const { rows } = await db.query({ name: column, text, values: [attempt, part] });
  return rows[0][column];
}

// The pool replaces a connection that has ended.
const pool = new pg.Pool({ max: 1 });
pool.on("error", (error) => console.error(error.message));
pool.on("connect", (db) => db.on("error", (error) => console.error(error.message)));

for await (const line of createInterface({ input: process.stdin })) {
  const [attempt, connection, column, ending] = line.split(" ");
  let db;
  let failure = "failed";
  try {
    if (connection === "new") {
      (await pool.connect()).release(true);
    }
    db = await pool.connect();
    await db.query("BEGIN");
    await insert(db, attempt, "first", column);
    await db.query("SAVEPOINT step");
    await insert(db, attempt, "undone", column);
    await db.query("ROLLBACK TO step");
    const value = await insert(db, attempt, "last", column);
    await setTimeout(100);
    if (ending === "commit") {
      failure = "commit-failed";
      await db.query("COMMIT");
      console.log(`committed ${value}`);
    } else {
      await db.query("ROLLBACK");
      console.log("rolled-back");
    }
  } catch (error) {
    console.error(attempt, error.message);
    console.log(failure, error instanceof pg.DatabaseError ? error.code : "");
    await db?.query("ROLLBACK").catch((error) => console.error(attempt, error.message));
  } finally {
    db?.release();
  }
}
await pool.end();
