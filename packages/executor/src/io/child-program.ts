/** The child process of a `pipe` task, with bounded input and output queues. The slot's side is run-process.ts. */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { onSharedMemory } from "../shared/shared-memory.js";

/** Maximum output buffered for the slot. Beyond this, the child's stdout is paused. */
const OUTPUT_BYTES_MAX = 4 << 20;
/** How much of the end of stderr is included in an error message. */
const STDERR_TAIL_CHARS = 2_000;

export interface ProgramStep {
  readonly chunks: readonly Uint8Array[];
  /** Whether the input was accepted. If not, the same chunk must be offered again. */
  readonly taken: boolean;
  readonly done: boolean;
}

export class ChildProgram {
  readonly #command: readonly string[];
  readonly #child: ChildProcessWithoutNullStreams;
  #output: Uint8Array[] = [];
  #outputBytes = 0;
  #stderrTail = "";
  #mayWrite = true;
  /** The child has stopped reading. Further input is discarded, as in a shell pipeline. */
  #inputClosed = false;
  #closed = false;
  #failure: VolleyError | undefined;
  #wake: () => void = () => undefined;

  constructor(command: readonly string[], env: Readonly<Record<string, string>>) {
    this.#command = command;
    const [file, ...parameters] = command as [string, ...string[]];
    this.#child = spawn(file, parameters, { env, shell: false, windowsHide: true });
    this.#listen();
  }

  async step(input: Uint8Array | undefined, ended: boolean): Promise<ProgramStep> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure;
      const taken = this.#offer(input, ended);
      const chunks = this.#takeOutput();
      if (chunks.length > 0 || (input !== undefined && taken)) return { chunks, taken, done: false };
      if (this.#closed) return { chunks, taken, done: true };
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  close(): void {
    if (!this.#closed) this.#child.kill("SIGKILL");
  }

  #offer(input: Uint8Array | undefined, ended: boolean): boolean {
    const { stdin } = this.#child;
    if (ended) {
      if (!stdin.writableEnded) stdin.end();
      return true;
    }
    if (input === undefined || this.#inputClosed || this.#closed) return true;
    if (!this.#mayWrite) return false;
    this.#mayWrite = stdin.write(input);
    return true;
  }

  #takeOutput(): readonly Uint8Array[] {
    const chunks = this.#output;
    this.#output = [];
    this.#outputBytes = 0;
    if (this.#child.stdout.isPaused()) this.#child.stdout.resume();
    return chunks;
  }

  #listen(): void {
    const { stdin, stdout, stderr } = this.#child;
    stdout.on("data", (chunk: Uint8Array) => {
      this.#output.push(onSharedMemory(chunk));
      this.#outputBytes += chunk.byteLength;
      if (this.#outputBytes > OUTPUT_BYTES_MAX) stdout.pause();
      this.#wake();
    });
    stderr.on("data", (chunk: Buffer) => {
      process.stderr.write(chunk);
      this.#stderrTail = (this.#stderrTail + chunk.toString("utf8")).slice(-STDERR_TAIL_CHARS);
    });
    stdin.on("drain", () => {
      this.#mayWrite = true;
      this.#wake();
    });
    // The child either closed its stdin, which is allowed (`head`), or exited. Its exit status decides.
    stdin.on("error", () => {
      this.#inputClosed = true;
      this.#wake();
    });
    this.#child.on("error", (error) => this.#fail(`cannot run ${this.#name}: ${error.message}`, error));
    this.#child.on("close", (status, signal) => {
      if (status !== 0) this.#fail(`${this.#name} ended with ${signal ?? `status ${status}`}${this.#stderrSuffix}`);
      this.#closed = true;
      this.#wake();
    });
  }

  get #name(): string {
    return this.#command[0]!;
  }

  get #stderrSuffix(): string {
    return this.#stderrTail === "" ? "" : `: ${this.#stderrTail.trim()}`;
  }

  #fail(message: string, cause?: unknown): void {
    this.#failure ??= new VolleyError("PROCESS_FAILED", message, cause === undefined ? {} : { cause });
    this.#wake();
  }
}
