/** The console in Chromium, against a real cluster. The tests share both and run in order. SCREENSHOTS may name a folder for pictures. */

import axe from "axe-core";
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, describe, it } from "node:test";
import { chromium, type Browser, type Page } from "playwright-core";
import { LocalCluster } from "./cluster.ts";

const HOSTILE = "<img src=x onerror=alert(1)>";
const CATALOG = "router/src/main/resources/io/omnisql/router/catalog";
const FIRST_GROUP = [`${CATALOG}/common/tables.sql`, `${CATALOG}/group/map.sql`, "node/src/test/resources/shards.sql"];

describe("the console", () => {
  let cluster: LocalCluster;
  let browser: Browser;
  let page: Page;
  let origin: string;
  const cleanUps: (() => Promise<void>)[] = [];
  const faults: string[] = [];

  const button = (name: string) => page.getByRole("button", { name, exact: true });
  const open = (name: string) => page.getByRole("link", { name, exact: true }).click();
  const editor = () => page.getByRole("textbox", { name: "SQL" });
  const results = () => page.getByRole("region", { name: "Results" });
  const cell = (name: string) => page.getByRole("gridcell", { name, exact: true });
  const nodeRow = (node: number) => page.getByRole("row", { name: new RegExp(`^Node ${node}`) });
  const leaderIs = (node: string) => page.getByRole("img", { name: new RegExp(`Node ${node}: Leader`) }).waitFor();

  async function logIn(password?: string, role = "app") {
    await page.getByLabel("Role").fill(role);
    await page.getByLabel("Password").fill(password ?? (await cluster.read("password")));
    await button("Log in").click();
  }

  async function write(script: string) {
    await editor().press("Control+a");
    await page.keyboard.insertText(script);
  }

  async function run(script: string, action = "Run") {
    await write(script);
    const answered = page.waitForResponse((response) => response.request().postData()?.includes('"id":') ?? false);
    await button(action).click();
    await (await answered).finished();
    await button("Cancel").waitFor({ state: "detached" });
  }

  async function confirm(verb: string) {
    await page.getByRole("dialog").getByRole("button", { name: verb }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
  }

  async function unlock(text?: string) {
    await page.getByLabel("Admin token", { exact: true }).fill(text ?? (await cluster.read("node-2/admin-header")));
    await button("Unlock").click();
  }

  /** Runs axe in both themes. What it finds fails the last test. */
  async function inspect(name: string) {
    await page.evaluate(`${axe.source}; undefined`);
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
      const violations = await page.evaluate<axe.Result[]>(
        "axe.run({ preload: false, resultTypes: ['violations'] }).then((r) => r.violations)",
      );
      faults.push(...violations.map(({ id, nodes }) => `axe, ${name}, ${colorScheme}: ${id} at ${nodes[0]?.html.slice(0, 200) ?? ""}`));
      if (process.env["SCREENSHOTS"]) await page.screenshot({ path: `${process.env["SCREENSHOTS"]}/${name}-${colorScheme}.png` });
    }
  }

  /** Checks that nothing in the main part scrolls sideways, so all buttons are within their cards. */
  async function assertFits() {
    const overflowing = await page
      .locator("main, main .data-table, dialog")
      .evaluateAll((boxes) => boxes.filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.ariaLabel ?? box.tagName));
    assert.deepEqual(overflowing, []);
  }

  before(async () => {
    cluster = await LocalCluster.start();
    cleanUps.unshift(() => cluster.remove());
    origin = await cluster.command("http", "2");
    browser = await chromium.launch({ executablePath: process.env["CHROMIUM"] ?? "", args: ["--disable-gpu", "--disable-quic"] });
    cleanUps.unshift(() => browser.close());
    page = await (await browser.newContext({ viewport: { width: 1280, height: 860 } })).newPage();
    page.setDefaultTimeout(Number(process.env["WAIT_SECONDS"] ?? 90) * 1000);
    page.on("pageerror", (error) => faults.push(`exception: ${error.message}`));
    page.on("console", (message) => /Content.Security|Trusted/.test(message.text()) && faults.push(message.text()));
    page.on("request", (request) => new URL(request.url()).origin === origin || faults.push(`request: ${request.url()}`));
    await page.goto(origin);
  });

  after(async () => {
    for (const cleanUp of cleanUps) await cleanUp();
  });

  it("shows only the login page until the password is right", async () => {
    await logIn("wrong");
    await page.getByRole("alert").waitFor();
    assert.equal(await page.getByRole("navigation").count(), 0);
    await inspect("login");
    await logIn();
    await page.getByText("Healthy").waitFor();
  });

  it("creates a table, lists it and completes its columns", async () => {
    await open("SQL");
    await run("CREATE TABLE pet (id serial PRIMARY KEY, nickname text, born date); INSERT INTO pet (nickname) VALUES ('Ada')");
    await results().getByRole("status").getByText("INSERT 0 1").waitFor();
    await page.locator("summary", { hasText: "pet" }).click();
    await write("SELECT * FROM pet WHERE ");
    await page.keyboard.type("nick");
    await page.getByRole("option", { name: /nickname/ }).waitFor();
    await page.keyboard.press("Escape");
  });

  it("highlights keywords", async () => {
    const colorOf = (text: string) =>
      editor()
        .getByText(text)
        .first()
        .evaluate((element) => getComputedStyle(element).color);
    await write("SELECT nickname");
    await editor().locator("span", { hasText: "SELECT" }).waitFor();
    assert.notEqual(await colorOf("SELECT"), await colorOf("nickname"));
  });

  it("reads at each level, and names the node that answered", async () => {
    for (const level of ["linearizable", "local", "leader"]) {
      await page.getByLabel("Read level").selectOption(level);
      await run("SHOW omnisql.read_level");
      await cell(level).waitFor();
      await run("SELECT nickname FROM pet");
      await cell("Ada").waitFor();
      await results()
        .getByText(/answered by Node \d/)
        .waitFor();
    }
  });

  it("shows a plan as a tree, and rolls back what it analyzes", async () => {
    await run("DELETE FROM pet WHERE id IN (SELECT generate_series(1, 5))", "Analyze");
    await results().getByText("Delete on pet").waitFor();
    await inspect("plan");
    await run("SELECT nickname FROM pet");
    await cell("Ada").waitFor();
  });

  it("cuts a huge result, and draws only the visible rows", async () => {
    await run("SELECT generate_series(1, 100001)");
    await results().getByText("cut after 100,000 rows").waitFor();
    await page.getByRole("grid").press("Control+End");
    await cell("100000").waitFor();
    assert.ok((await page.getByRole("row").count()) < 100);
  });

  it("runs a query to its end although its result is cut", async () => {
    await run(`CREATE TABLE done (n int); CREATE FUNCTION migrate(int) RETURNS int LANGUAGE sql AS 'INSERT INTO done VALUES ($1) RETURNING n';
      SELECT migrate(n) FROM generate_series(1, 100500) AS n; SELECT count(*) FROM done`);
    await cell("100500").waitFor();
  });

  it("marks each statement as committed, undone or not run", async () => {
    await run("DROP TABLE done; CREATE TABLE done (n int UNIQUE INITIALLY DEFERRED); SELECT nope; SELECT 4; SELECT 5");
    await results().getByText("Statements 1 to 2: committed. Statement 3: failed. Statements 4 to 5: not run.").waitFor();
    await run("BEGIN; INSERT INTO done VALUES (1), (1) RETURNING n; COMMIT");
    await results().getByText("Statements 1 to 2: undone. Statement 3: failed.").waitFor();
    await results().getByText("undone", { exact: true }).waitFor();
    await inspect("outcomes");
  });

  it("runs a script once at a double click", async () => {
    await write("INSERT INTO done SELECT count(*) FROM done");
    await button("Run").dblclick({ delay: 90 });
    await results().getByRole("status").getByText("INSERT 0 1").waitFor();
    await run("SELECT count(*) || ' row' FROM done");
    await cell("1 row").waitFor();
  });

  it("takes Enter for a new line, also while it offers a completion", async () => {
    await write(" ");
    await editor().press("Backspace");
    await page.keyboard.type("SELECT name");
    await page.getByRole("listbox").waitFor();
    await page.keyboard.type("\nFROM pet\nWHERE true", { delay: 100 });
    assert.deepEqual(await editor().locator(".cm-line").allTextContents(), ["SELECT name", "FROM pet", "WHERE true"]);
  });

  it("keeps the database of the script after a reload and a new login", async () => {
    await run("CREATE DATABASE staging");
    await page.getByLabel("Database").selectOption("staging");
    await write("SELECT current_database()");
    await page.reload();
    await button("Log out").click();
    await logIn();
    await button("Run").click();
    await cell("staging").waitFor();
    await page.getByLabel("Database").selectOption("omnisql");
  });

  it("shows the role with which another tab has logged in", async () => {
    await run("CREATE ROLE guest LOGIN PASSWORD 'guest'");
    const first = page;
    page = await first.context().newPage();
    await page.goto(origin);
    await button("Log out").click();
    await logIn("guest", "guest");
    await page.getByText("guest at Node 2").waitFor();
    await page.close();
    page = first;
    await page.getByText("guest at Node 2").waitFor();
    await run("SELECT current_user");
    await cell("guest").waitFor();
    await button("Log out").click();
    await logIn();
  });

  it("keeps names, values and errors as text, and exports no formula", async () => {
    await run(`CREATE TABLE "${HOSTILE}" AS SELECT '${HOSTILE}' AS a, '=1+1' AS b; TABLE "${HOSTILE}"`);
    await cell(HOSTILE).waitFor();
    await page.locator("summary", { hasText: HOSTILE }).waitFor();
    const [download] = await Promise.all([page.waitForEvent("download"), button("Export as CSV").click()]);
    assert.equal(await readFile(await download.path(), "utf8"), `"a","b"\r\n"${HOSTILE}","'=1+1"\r\n`);
    await run(`DROP TABLE "${HOSTILE}"; SELECT '${HOSTILE}'::int`);
    await results().getByRole("alert").getByText(HOSTILE).waitFor();
    assert.equal(await page.locator("img[src=x]").count(), 0);
    await run(`INSERT INTO pet (nickname, born)
  SELECT 'Pet ' || n, date '2020-01-01' + n FROM generate_series(1, 2000) AS n;

SELECT date_trunc('month', born)::date AS month, count(*) AS pets, min(nickname) AS first
FROM pet WHERE born IS NOT NULL
GROUP BY month ORDER BY month;`);
    await cell("2020-02-01").waitFor();
    await inspect("sql");
  });

  it("exports JSON with the types of the columns", async () => {
    await run(`SELECT 1.5 AS n, true AS b, NULL AS nothing, '{"a": [1]}'::jsonb AS j, 'say "hi"' AS t, 'NaN'::float AS n`);
    const [download] = await Promise.all([page.waitForEvent("download"), button("Export as JSON").click()]);
    assert.equal(download.suggestedFilename(), "result.json");
    assert.deepEqual(JSON.parse(await readFile(await download.path(), "utf8")), [
      { n: 1.5, b: true, nothing: null, j: { a: [1] }, t: 'say "hi"', n_2: "NaN" },
    ]);
  });

  it("keeps the history after a reload, without passwords, until it is cleared", async () => {
    const entry = (text: string) => page.getByRole("list", { name: "History" }).getByRole("button", { name: text });
    await button("History").click();
    await run("SELECT 'a password'");
    await entry("a password").waitFor();
    await run("SELECT 1 / 0");
    await entry("1 / 0").getByText("failed").waitFor();
    await inspect("history");
    await page.reload();
    await button("History").click();
    await entry("SHOW omnisql.read_level").click();
    await editor().getByText("read_level").waitFor();
    assert.equal(await entry("a password").count(), 0);
    await button("Clear the history").click();
    await page.getByText("What you run appears here.").waitFor();
  });

  it("cancels a slow statement in the activity, and in the editor", async () => {
    for (const place of ["Activity", "SQL"]) {
      await write(`SELECT pg_sleep(600) AS "${place}"`);
      await editor().press("Control+Enter");
      await open("Activity");
      const session = page.getByRole("row", { name: `pg_sleep(600) AS "${place}"` });
      await session.waitFor();
      if (place === "Activity") await inspect("activity");
      await open(place);
      await (place === "Activity" ? session : page.getByRole("region", { name: "Editor" })).getByRole("button", { name: "Cancel" }).click();
      await open("SQL");
      await results().getByText("Error 57014").waitFor();
    }
  });

  it("shows who a session of another node is, and why it is pinned, at 1,024 pixels", async () => {
    await run(`CREATE FUNCTION "${HOSTILE}"() RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'SELECT ' || 1; END $$`);
    const long = `SELECT id AS "${HOSTILE}", '${"x".repeat(300)}'${",\n nickname".repeat(200)} FROM pet LIMIT 1 FOR UPDATE;`;
    const disconnect = cluster.connect(3, `SET application_name = '${HOSTILE}'; SELECT "${HOSTILE}"(); BEGIN; ${long}`);
    cleanUps.unshift(() => Promise.resolve(disconnect()));
    await page.setViewportSize({ width: 1024, height: 768 });
    await open("Activity");
    const session = page.getByRole("row", {
      name: /via Node 3 .*127\.0\.0\.1:\d+ .*idle in transaction .*SELECT id AS .*runs dynamic SQL/,
    });
    await session.waitFor();
    await page.getByRole("group", { name: "Locks" }).getByText("public.pet", { exact: true }).waitFor();
    assert.ok(((await session.boundingBox())?.height ?? Infinity) < 150, "a long statement takes a few lines");
    await assertFits();
    await inspect("activity-1024");
    await session.getByRole("button", { name: "SELECT id AS" }).click();
    await page.getByRole("dialog").getByText(HOSTILE).waitFor();
    await confirm("Close");
    await open("Cluster");
    await page.getByText("connections, 1 pinned").waitFor();
    assert.equal(await page.locator("img[src=x]").count(), 0);
  });

  it("shows the costliest statements, a plan and advice, at 1,024 pixels and in the command line", async () => {
    const card = (name: string) => page.getByRole("region", { name });
    await open("SQL");
    await run(`CREATE TABLE "${HOSTILE}" WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 1000) AS n;
      CREATE INDEX ON "${HOSTILE}" ((n + 1)); DELETE FROM "${HOSTILE}" WHERE n > 10;
      SELECT pg_sleep(2) AS "${HOSTILE}", (SELECT count(${"n + ".repeat(300)}n) FROM "${HOSTILE}")`);
    await open("Insights");
    const statement = card("Costliest statements").getByRole("row", { name: `SELECT pg_sleep($1) AS "${HOSTILE}"` });
    await statement.waitFor();
    await card("Indexes without a scan")
      .getByRole("row", { name: /onerror.* not certain/ })
      .waitFor();
    await card("Tables that vacuum has not reached")
      .getByRole("row", { name: /onerror.* autovacuum is off 990/ })
      .waitFor();
    await card("What pins sessions")
      .getByRole("row", { name: /onerror.* runs dynamic SQL 1$/ })
      .waitFor();
    assert.ok(((await statement.boundingBox())?.height ?? Infinity) < 100, "a long statement takes a few lines");
    await assertFits();
    await inspect("insights-1024");
    await statement.getByRole("button", { name: "Plan", exact: true }).click();
    await page.getByRole("dialog").getByText(`Seq Scan on ${HOSTILE}`).waitFor();
    await assertFits();
    await inspect("insights-plan");
    assert.equal(await page.locator("img[src=x]").count(), 0);
    await confirm("Close");

    const id = /^(\w{12}) .*SELECT pg_sleep/m.exec(await cluster.omnisql("insights", "--order", "mean"))?.[1] ?? "";
    assert.match(await cluster.omnisql("insights", "plan", id), /as the role app:\nResult .*Seq Scan/s);
  });

  it("ends the session of another node", async () => {
    await open("Activity");
    await button("Pinned").click();
    await button("End session").click();
    await confirm("End session");
    await page.getByText("No session is pinned.").waitFor();
    await page.setViewportSize({ width: 1280, height: 860 });
  });

  it("ends a session that goes on sending statements in its transaction", async () => {
    const disconnect = cluster.connect(3, "BEGIN; SELECT 'busy' \\watch 0.1");
    cleanUps.unshift(() => Promise.resolve(disconnect()));
    await button("Busy").click();
    await page.getByRole("row", { name: "SELECT 'busy'" }).getByRole("button", { name: "End session" }).click();
    await confirm("End session");
    await page.getByText("No session is busy.").waitFor();
  });

  it("shows the lag of a replication slot, as the command line does", async () => {
    const slots = page.getByRole("group", { name: "Replication slots" });
    await cluster.administer(2, "roles", '{"name": "app", "replication": true}');
    await open("SQL");
    await run("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')");
    await run("SELECT pg_logical_emit_message(true, 'test', repeat('x', 3 << 20))");
    await open("Cluster");
    await slots.getByRole("row", { name: /^orders [\d.]+ MiB Kept/ }).waitFor();
    await cluster.awaitStatus(/^orders +[\d.]+ MiB +no$/m);
    await open("SQL");
    await run("SELECT pg_drop_replication_slot('orders')");
    await open("Cluster");
    await page.getByText("Healthy").waitFor();
    await slots.waitFor({ state: "detached" });
  });

  it("hands over the leadership, with the token and a confirmation", async () => {
    await open("Administration");
    await unlock("wrong");
    await page.getByText("This is not the admin token").waitFor();
    await unlock();
    await nodeRow(3).waitFor();
    const target = (await nodeRow(3).getByText("Leader", { exact: true }).count()) === 0 ? 3 : 1;
    await inspect("administration");
    await nodeRow(target).getByRole("button", { name: "Make leader" }).click();
    await confirm("Hand over");
    await open("Cluster");
    await leaderIs(String(target));
    await page.getByText("Healthy").waitFor();
    await inspect("cluster");
  });

  it("shows the backups and the period that can be restored, and takes a backup", async () => {
    const backups = page.getByRole("group", { name: "Base backups" }).getByRole("rowheader");
    await open("Backups");
    await page.getByText(/Any moment from .* UTC to .* UTC/).waitFor();
    await button("Back up now").click();
    await backups.nth(1).waitFor();
    assert.equal(await backups.count(), 2);
    await inspect("backups");
  });

  it("fits on a phone", async () => {
    await page.setViewportSize({ width: 375, height: 740 });
    for (const name of ["SQL", "Activity", "Insights", "Backups", "Administration", "Cluster"]) {
      await open(name);
      await page.getByRole("heading", { name, level: 1 }).waitFor();
      assert.equal(await page.getByRole("main").evaluate((main) => main.scrollWidth - main.clientWidth), 0, name);
      await inspect(`phone-${name.toLowerCase()}`);
      if (name !== "Administration") continue;
      const drain = await button("Drain").boundingBox();
      assert.ok(drain && drain.x + drain.width <= 375, "the actions are visible without scrolling sideways");
    }
    await page.setViewportSize({ width: 1280, height: 860 });
  });

  it("asks less often while the cluster is busy, and at once on request", async () => {
    await page.route("**/api/cluster", async (route) => {
      const response = await route.fetch({ headers: await route.request().allHeaders() });
      const body = (await response.text()).replaceAll(/(?<="readsPerSecond":\[)[^\]]*/g, (rates) => rates.replaceAll(/[\d.]+/g, "1000"));
      await route.fulfill({ response, body });
    });
    await open("Activity");
    await button("Update now").waitFor();
    await inspect("busy");
    await Promise.all([page.waitForRequest("**/api/activity?*"), button("Update now").click()]);
    await page.unrouteAll({ behavior: "wait" });
    await open("Cluster");
    await open("Activity");
    await page.getByText("Running statements").waitFor();
    await button("Update now").waitFor({ state: "detached" });
    await open("Cluster");
  });

  it("shows the leader die and another take over", async () => {
    const picture = await page.getByRole("img", { name: /: Leader/ }).getAttribute("aria-label");
    const leader = /Node ([13]): Leader/.exec(picture ?? "")?.[1];
    assert.ok(leader);
    await cluster.command("kill", leader);
    await leaderIs(`[^${leader}]`);
    await nodeRow(Number(leader)).getByText("Unreachable").waitFor();
    await inspect("failover");
    await open("Insights");
    await page.getByText(`Node ${leader}: No statistics`).waitFor();
    await cluster.command("start", leader);
  });

  it("says that its node is dead, and recovers with the script in the editor", async () => {
    await open("SQL");
    await run("SELECT 1 AS survivor");
    await open("Cluster");
    await cluster.command("kill", "2");
    await page.getByText("Node 2 does not answer.").waitFor();
    await cluster.command("start", "2");
    await page.getByText("Log in again.").waitFor();
    await logIn();
    await open("SQL");
    await editor().getByText("survivor").waitFor();
    await run("SELECT nickname FROM pet WHERE id = 1");
    await cell("Ada").waitFor();
  });

  it("shows no leader without a majority, although the node remembers one", async () => {
    await open("Cluster");
    await page.getByText("Healthy").waitFor();
    await Promise.all(["1", "3"].map((node) => cluster.command("kill", node)));
    await page.getByRole("banner").getByText("No leader").waitFor({ timeout: 30_000 });
    await nodeRow(2).getByText("No leader").waitFor();
    await cluster.command("start");
    await page.getByText("Healthy").waitFor();
  });

  it("drains its node, and ends the drain", async () => {
    await open("Administration");
    await unlock();
    await button("Drain").click();
    await confirm("Drain");
    await nodeRow(2).getByText("Draining").waitFor();
    await cluster.awaitReadiness(2, 503);
    await button("End the drain").click();
    await confirm("End the drain");
    await cluster.awaitReadiness(2, 200);
    await page.getByText("Healthy").waitFor();
  });

  it("shows a read replica in the picture", async () => {
    await cluster.command("--readers", "1", "start");
    await open("Cluster");
    await page.getByRole("img", { name: /Replica \d+: Read replica/ }).waitFor();
    await page
      .getByRole("row", { name: /^Replica/ })
      .getByText("Ready")
      .waitFor();
    await inspect("replica");
    await cluster.command("stop", "4");
  });

  it("adds a member by the steps on the page, and removes it", async () => {
    await open("Administration");
    const add = async () => {
      await cluster.administer(5, "join", await page.locator(".steps pre").innerText());
      await nodeRow(4).getByText("Learner").waitFor();
      await button("Add as member").click();
      await page.getByRole("dialog").getByText("4 members, and writes need 3").waitFor();
      await inspect("confirmation");
      await confirm("Add");
    };
    await Promise.all([cluster.startEmpty(5), add()]);
    await nodeRow(4).getByText("Follower").waitFor();
    await nodeRow(4).getByRole("button", { name: "Remove" }).click();
    await confirm("Remove");
    await page.getByText("Node 4 was removed.").waitFor();
    await nodeRow(4)
      .getByText(/Follower|Learner/)
      .waitFor({ state: "detached" });
    await page.getByText("Healthy").waitFor();
  });

  it("ends the session at the node when the user logs out, and forgets the token", async () => {
    const poll = await page.waitForRequest("**/api/cluster");
    const headers = await poll.allHeaders();
    const repeatPoll = async () => (await page.request.get(poll.url(), { headers })).status();
    assert.equal(await repeatPoll(), 200);
    await button("Log out").click();
    await button("Log in").waitFor();
    assert.equal(await repeatPoll(), 401);
    await logIn();
    await button("Unlock").waitFor();
  });

  it("shows the shards only in group 1 of a sharded database", async () => {
    const link = page.getByRole("link", { name: "Shards" });
    const row = (table: string, name: RegExp) => page.getByRole("group", { name: table }).getByRole("row", { name });
    const asSystem = async (script: string) => {
      await open("SQL");
      await run(`SET ROLE omnisql_system; ${script}`);
      await run("SELECT 'replayed'"); // A linearizable read waits until this node has the change.
      await cell("replayed").waitFor();
      await page.goto(`${origin}/console/#/shards`);
      await page.reload();
    };
    await cluster.administer(2, "superuser", JSON.stringify({ enabled: true, password: "secret" }));
    await page.goto(`${origin}/console/#/shards`);
    await page.getByRole("heading", { name: "Cluster", level: 1 }).waitFor();
    assert.equal(await link.count(), 0);
    await button("Log out").click();
    await logIn("secret", "postgres");

    const scripts = FIRST_GROUP.map((file) => readFile(new URL(`../../../../${file}`, import.meta.url), "utf8"));
    await asSystem((await Promise.all(scripts)).join(""));
    await row("Groups", /^Group 2 filling 1 0 B 2 h \d+ min$/).waitFor();
    await row("Ranges", /"<b>pet" '' '<b>Zoë''s' 1 1.5 MiB$/).waitFor();
    await row("Recent moves", /1 → 1, 2 2026-05-01 12:01:00 UTC 2.5 s 40 ms done$/).waitFor();
    await row("Recent moves", /failed its router was lost$/).waitFor();
    await inspect("shards");
    await page.setViewportSize({ width: 375, height: 740 });
    assert.equal(await page.getByRole("main").evaluate((main) => main.scrollWidth - main.clientWidth), 0);
    assert.equal(await page.getByRole("navigation").evaluate((nav) => nav.scrollWidth - nav.clientWidth), 0);
    await inspect("phone-shards");
    await page.setViewportSize({ width: 1280, height: 860 });
    assert.equal(await link.count(), 1);

    await asSystem("UPDATE omnisql.identity SET number = 2");
    await page.getByText("This cluster is group 2 of a sharded database.").waitFor();
    assert.equal(await link.count(), 0);
  });

  it("had no fault of accessibility, no exception, no breach of its policy and no request to another host", () => {
    assert.deepEqual(faults, []);
  });
});
