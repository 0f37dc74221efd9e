/** Three real nodes, started by run-local-cluster.sh in a temporary folder. */

import { execFile, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const SCRIPT = fileURLToPath(new URL("../../../../run-local-cluster.sh", import.meta.url));
const COMMAND_LINE = fileURLToPath(new URL("../../../../bin/omnisql", import.meta.url));
const WAIT_MILLIS_MAX = 120_000;

export class LocalCluster {
  private readonly data: string;

  private constructor(data: string) {
    this.data = data;
  }

  /** Starts the nodes on ports below those that the kernel assigns, and tries others if one is in use. */
  static async start(): Promise<LocalCluster> {
    const cluster = new LocalCluster(await mkdtemp(join(tmpdir(), "omnisql-console-")));
    await chmod(cluster.data, 0o755); // Under root, PostgreSQL runs as another user.
    for (let attempt = 1; ; attempt++) {
      try {
        await cluster.command("--fresh", "--port-offset", String(randomInt(500, 1300) * 10 + 5), "start");
        return cluster;
      } catch (failure) {
        if (attempt < 3 && String(failure).includes("is in use")) continue;
        await cluster.remove();
        throw failure;
      }
    }
  }

  /** Runs a command of the script, and returns its output. */
  async command(...words: string[]): Promise<string> {
    const env = {
      ...process.env,
      OMNISQL_BACKUP_LOCATION: join(this.data, "backups"),
      OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL: "logical",
      // On a busy machine the default timeout causes elections that the tests do not expect.
      OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS: "60",
    };
    const { stdout } = await promisify(execFile)(SCRIPT, ["--data", this.data, ...words], { env, timeout: 600_000 });
    return stdout.trim();
  }

  /** Runs a command of "omnisql", and returns its output. */
  async omnisql(...words: string[]): Promise<string> {
    return (await promisify(execFile)(COMMAND_LINE, ["--data", this.data, ...words], { timeout: WAIT_MILLIS_MAX })).stdout;
  }

  /** Sends a script to psql at a node. Its session stays open until the returned function is called. */
  connect(node: number, script: string): () => void {
    const psql = spawn(COMMAND_LINE, ["--data", this.data, "psql", "--node", String(node)], { stdio: ["pipe", "ignore", "inherit"] });
    psql.stdin.write(`${script}\n`);
    return () => psql.kill();
  }

  /** Waits until the output of "omnisql status" matches. */
  async awaitStatus(pattern: RegExp): Promise<void> {
    await eventually(async () => {
      const stdout = await this.omnisql("status");
      if (!pattern.test(stdout)) throw new Error(stdout);
    });
  }

  /** Starts an empty node. The promise ends when the node is ready, for which it must join. */
  async startEmpty(node: number): Promise<void> {
    await mkdir(join(this.data, `node-${node}`));
    await writeFile(join(this.data, `node-${node}`, "joined-later"), "");
    await this.command("start", String(node));
  }

  /** Makes a call of the admin API, until the node has started and accepts it. */
  async administer(node: number, call: string, body: string): Promise<void> {
    await eventually(async () => {
      const Authorization = (await this.read(`node-${node}/admin-header`)).replace("Authorization: ", "");
      const address = await this.command("admin", String(node));
      const response = await fetch(`${address}/admin/v1/${call}`, { method: "POST", headers: { Authorization }, body });
      if (!response.ok) throw new Error(await response.text());
    });
  }

  /** Waits until the node's readiness check has this HTTP status. */
  async awaitReadiness(node: number, status: number): Promise<void> {
    const address = await this.command("admin", String(node));
    await eventually(async () => {
      const response = await fetch(`${address}/q/health/ready`);
      if (response.status !== status) throw new Error(await response.text());
    });
  }

  /** The text of a file in the data folder. */
  async read(file: string): Promise<string> {
    return (await readFile(join(this.data, file), "utf8")).trim();
  }

  async remove(): Promise<void> {
    await this.command("stop");
    await rm(this.data, { recursive: true, force: true });
  }
}

async function eventually(attempt: () => Promise<void>): Promise<void> {
  const deadline = Date.now() + WAIT_MILLIS_MAX;
  for (;;) {
    try {
      await attempt();
      return;
    } catch (failure) {
      if (Date.now() > deadline) throw failure;
      await pause(250);
    }
  }
}
