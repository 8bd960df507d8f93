/** A real executor process under test, and the calls that a driver would make to it. */

import { type ChildProcess, fork } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { StageSpec, TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { ExecutorConfig, FromExecutor } from "@volley/engine/wire/executor-config.js";
import { decodeFrames, encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import type { LaunchReply, LaunchRequest, RegisterRequest } from "@volley/engine/wire/messages.js";
import { requestHeaders } from "@volley/engine/wire/request-headers.js";
import { removeDirectorySync } from "@volley/storage/local/remove-directory.js";
import type { EndedTask, FakeDriver } from "./fake-driver.js";

export class ExecutorProcess {
  readonly child: ChildProcess;
  readonly config: ExecutorConfig;
  readonly driver: FakeDriver;
  readonly ipcMessages: FromExecutor[] = [];
  readonly exited: Promise<{ code: number | null; signal: NodeJS.Signals | null }>;
  output = "";
  /** The version sent for every shuffle that launched tasks read. */
  shuffleVersion = 0;
  #seq = 0;
  #lastTask = 0;

  constructor(entry: string, driver: FakeDriver, options: Partial<ExecutorConfig> = {}) {
    const applicationDir = mkdtempSync(join(tmpdir(), "volley-application-test-"));
    const executorId = options.executorId ?? "1";
    this.driver = driver;
    this.config = {
      driverUrl: driver.url,
      applicationId: driver.applicationId,
      secret: driver.secret,
      executorId,
      incarnation: `${executorId}-1`,
      host: "127.0.0.1",
      slots: 2,
      memoryBytes: 64 << 20,
      decommissionMs: 10_000,
      localDir: join(applicationDir, `executor-${executorId}`),
      applicationDir,
      ...options,
    };
    this.child = fork(entry, [], { stdio: ["ignore", "pipe", "pipe", "ipc"], execArgv: [], detached: true });
    this.child.stdout?.on("data", (chunk: Buffer) => {
      this.output += chunk.toString();
    });
    this.child.stderr?.on("data", (chunk: Buffer) => {
      this.output += chunk.toString();
    });
    this.child.on("message", (message) => this.ipcMessages.push(message as FromExecutor));
    this.exited = new Promise((resolve) => {
      this.child.on("exit", (code, signal) => {
        this.#endGroup();
        resolve({ code, signal });
      });
    });
    this.child.send({ type: "config", config: this.config });
  }

  /** Kills the process group, as a local master does, so that processes started by user code end with the executor. */
  #endGroup(): void {
    try {
      process.kill(-(this.child.pid as number), "SIGKILL");
    } catch (error) {
      // The process group is already empty.
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }

  /** Resolves when the executor has registered with the driver. */
  waitUntilRegistered(): Promise<void> {
    return this.driver.until(() => this.driver.registered.has(this.config.executorId));
  }

  get registration(): RegisterRequest {
    return this.driver.registered.get(this.config.executorId) as RegisterRequest;
  }

  get url(): string {
    return `http://127.0.0.1:${this.registration.port}`;
  }

  /** Resolves when this text has been printed. */
  async printed(text: string): Promise<void> {
    while (!this.output.includes(text)) {
      await new Promise((resolve) => {
        this.child.stdout?.once("data", resolve);
        this.child.stderr?.once("data", resolve);
      });
    }
  }

  /** Resolves when these tasks have ended. Rejects if the process exits first. */
  ends(taskIds: readonly number[]): Promise<EndedTask[]> {
    const gone = this.exited.then(({ code, signal }): never => {
      throw new Error(`the executor ended with ${signal ?? code}: ${this.output}`);
    });
    return Promise.race([this.driver.ends(taskIds), gone]);
  }

  async end(): Promise<void> {
    // An executor that is already exiting may refuse the message. Without a callback, that error would be uncaught.
    if (this.child.connected) this.child.send({ type: "stop", reason: "the test is over" }, () => {});
    await this.exited;
    // A killed executor cannot remove its own files.
    removeDirectorySync(this.config.applicationDir);
  }

  call(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = {
      ...requestHeaders(this.driver, this.config.incarnation),
      ...(init.headers as Record<string, string>),
    };
    return fetch(`${this.url}${path}`, { ...init, headers });
  }

  post(path: string, body: unknown): Promise<Response> {
    return this.call(path, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    });
  }

  async launch(request: Partial<LaunchRequest>, frames: readonly Uint8Array[] = []): Promise<LaunchReply> {
    const whole: LaunchRequest = {
      epoch: 7,
      seq: this.#seq++,
      envelopes: [],
      stages: [],
      tasks: [],
      shuffles: [],
      forgetStages: [],
      forgetEnvelopes: [],
      ...request,
    };
    const body = Buffer.concat(encodeFrames(JSON.stringify(whole), frames));
    const response = await this.call("/v1/launch", { method: "POST", headers: { "content-type": FRAMES_TYPE }, body });
    if (response.status !== 200) throw new Error(`launch: ${response.status} ${await response.text()}`);
    return JSON.parse(decodeFrames(new Uint8Array(await response.arrayBuffer())).json);
  }

  /** Launches a scripted stage over some partitions and returns the task ids. */
  async run(
    script: string,
    tasks: readonly Partial<TaskSpec>[] = [{}],
    stage: Partial<StageSpec> = {},
  ): Promise<number[]> {
    const stageKey = stage.stageKey ?? nextStageKey++;
    const specs = tasks.map((task, partition) => taskSpec({ taskId: this.newTaskId(), stageKey, partition, ...task }));
    const spec: StageSpec = { stageKey, sources: [script], pipelines: [], bindings: [], ...stage };
    const read = specs.flatMap(({ inputs }) =>
      inputs.flatMap((input) => (input.kind === "shuffle" ? [input.shuffleId] : [])),
    );
    await this.launch({
      stages: [spec as LaunchRequest["stages"][number]],
      tasks: specs as LaunchRequest["tasks"],
      shuffles: [...new Set(read)].map((shuffleId) => ({ shuffleId, version: this.shuffleVersion })),
    });
    return specs.map(({ taskId }) => taskId);
  }

  newTaskId(): number {
    return Number(this.config.executorId) * 1_000_000 + this.#lastTask++;
  }
}

let nextStageKey = 1;

export function taskSpec(fields: Partial<TaskSpec> & { taskId: number; stageKey: number }): TaskSpec {
  return { jobId: 0, stageId: 0, partition: 0, attempt: 0, pipeline: 0, roots: [], inputs: [], seed: 0, ...fields };
}
