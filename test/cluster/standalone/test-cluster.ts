/** A standalone cluster of real `volley master` and `volley worker` processes on loopback. */

import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { VolleyOptions } from "volley";
import { type ClusterStatus, clusterStatus } from "volley/cluster";
import { startEtcd } from "../../kit/etcd.ts";
import { freePort } from "../../kit/free-port.ts";
import { type RunningCommand, startVolley } from "../../kit/volley-command.ts";

export const POLLING = { timeout: 60_000, interval: 100 };

export type Store = "file" | "raft" | "paxos" | "etcd";

export class TestCluster {
  readonly directory = mkdtempSync(join(tmpdir(), "standalone-"));
  readonly secretFile = join(this.directory, "secret");
  readonly workerDir = join(this.directory, "workers");
  readonly secret = randomBytes(24).toString("hex");
  /** By address. */
  readonly masters = new Map<string, RunningCommand>();
  readonly #masterArguments = new Map<string, string[]>();
  readonly #commands: RunningCommand[] = [];
  #stopEtcd: (() => Promise<void>) | undefined;

  constructor() {
    writeFileSync(this.secretFile, this.secret, { mode: 0o600 });
  }

  get url(): string {
    return `volley://${[...this.#masterArguments.keys()].join(",")}`;
  }

  get options(): VolleyOptions {
    return { master: this.url, secretFile: this.secretFile, executorMemoryMiB: 256, progress: false };
  }

  async startMasters(store: Store, count: number): Promise<void> {
    const ports: number[] = [];
    while (ports.length < count) ports.push(await freePort());
    const peers = ports.map((port) => `m${port}=127.0.0.1:${port}`).join(",");
    const etcd = store === "etcd" ? await startEtcd(join(this.directory, "etcd")) : undefined;
    this.#stopEtcd = etcd?.stop;
    for (const port of ports) {
      const args = ["master", "--store", store, "--port", String(port), "--dir", join(this.directory, `m${port}`)];
      // Nothing listens on the first endpoint.
      if (etcd !== undefined) args.push("--etcd", `http://127.0.0.1:${await freePort()},${etcd.url}`);
      else if (store !== "file") args.push("--id", `m${port}`, "--peers", peers);
      this.#masterArguments.set(`127.0.0.1:${port}`, args);
    }
    await Promise.all(ports.map((port) => this.startMaster(`127.0.0.1:${port}`)));
  }

  /** Starts a master, or restarts it from its directory. */
  async startMaster(address: string): Promise<void> {
    const master = this.start(this.#masterArguments.get(address)!);
    this.masters.set(address, master);
    await master.printed(new RegExp(`^ready ${address}\n`));
  }

  async killMaster(address: string): Promise<void> {
    const master = this.masters.get(address)!;
    master.child.kill("SIGKILL");
    await master.ended;
  }

  async startWorker(cores: number): Promise<RunningCommand> {
    const worker = this.start(["worker", "--master", this.url, "--cores", String(cores), "--dir", this.workerDir]);
    await worker.printed(/^ready 127\.0\.0\.1:\d+\n/);
    return worker;
  }

  /** Runs a `volley` command that knows the cluster's secret. */
  start(args: readonly string[]): RunningCommand {
    const command = startVolley(args, { env: { ...process.env, VOLLEY_SECRET_FILE: this.secretFile } });
    this.#commands.push(command);
    return command;
  }

  status(): Promise<ClusterStatus> {
    return clusterStatus({ master: this.url, secret: this.secret, timeoutMs: POLLING.timeout });
  }

  async stateOf(applicationId: string): Promise<string | undefined> {
    return (await this.status()).applications.find(({ id }) => id === applicationId)?.state;
  }

  async stop(): Promise<void> {
    for (const { child } of this.#commands) if (child.kill("SIGINT")) child.kill("SIGCONT");
    await Promise.all(this.#commands.map(({ ended }) => ended));
    await this.#stopEtcd?.();
    rmSync(this.directory, { recursive: true, maxRetries: 5 });
  }
}
