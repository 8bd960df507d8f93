/**
 * On a local master, the driver writes what tasks print. One writer keeps lines of any length whole, and keeps them in order
 * with the script's own output and its progress line.
 */

import { syncBuiltinESMExports } from "node:module";
import type { OutputChunk, Terminals } from "@volley/engine/wire/executor-config.js";
import { CONTROL, type FromSlot } from "../shared/slot-messages.js";
import { replaceWrite } from "./console-output.js";

type StreamName = OutputChunk["stream"];

const STREAMS = ["stdout", "stderr"] as const;
/** A slot waits while this much of its output is unwritten, so that a slow reader slows the task down. */
const UNWRITTEN_BYTES_MAX = 256 << 10;
/** Output without line ends, such as binary data, is passed on in pieces of this size. */
const LINE_BYTES_MAX = 4 << 20;
const NEWLINE = 10;
/** A carriage return ends the line of a progress bar. */
const RETURN = 13;
/** The members that `tty.WriteStream` adds to a stream. */
const TERMINAL_METHODS = [
  "getColorDepth",
  "hasColors",
  "getWindowSize",
  "cursorTo",
  "moveCursor",
  "clearLine",
  "clearScreenDown",
] as const;

// These are read before any user code runs, which may replace them in this thread.
const { add, load, wait } = Atomics;

export class LocalOutput {
  readonly #control: Int32Array;
  readonly #post: (message: FromSlot) => void;
  /** What has been sent since the last line end. */
  readonly #unfinishedBytes = { stdout: 0, stderr: 0 };
  #isInTask = false;

  constructor(control: Int32Array, post: (message: FromSlot) => void) {
    this.#control = control;
    this.#post = post;
  }

  /** Takes over the thread's stdout and stderr. */
  install(terminals: Terminals): void {
    for (const stream of STREAMS) replaceWrite(process[stream], (bytes) => this.#write(stream, bytes));
    if (terminals.stdout !== undefined || terminals.stderr !== undefined) actAsTerminals(terminals);
  }

  beginTask(): void {
    this.#isInTask = true;
  }

  /** Returns when the driver has written everything, also an unfinished last line. */
  endTask(): void {
    this.#isInTask = false;
    if (this.#unfinishedBytes.stdout > 0) this.#endLine("stdout", "");
    if (this.#unfinishedBytes.stderr > 0) this.#endLine("stderr", "");
    this.awaitWritten();
  }

  /** Blocks until at most `bytesLeft` of the finished lines are unwritten. */
  awaitWritten(bytesLeft = 0): void {
    for (;;) {
      const unwritten = load(this.#control, CONTROL.unwrittenBytes);
      if (unwritten <= bytesLeft) return;
      this.#post({ type: "flushOutput" });
      wait(this.#control, CONTROL.unwrittenBytes, unwritten);
    }
  }

  #write(stream: StreamName, bytes: Buffer): void {
    const end = 1 + Math.max(bytes.lastIndexOf(NEWLINE), bytes.subarray(0, -1).lastIndexOf(RETURN));
    if (end > 0) this.#endLine(stream, bytes.toString("latin1", 0, end));
    if (end < bytes.length) {
      this.#unfinishedBytes[stream] += bytes.length - end;
      this.#post({ type: "unfinishedLine", chunk: { stream, latin1: bytes.toString("latin1", end) } });
    }
    // A callback that prints after its task may be the last thing that the thread runs.
    if (!this.#isInTask) return this.endTask();
    if (this.#unfinishedBytes[stream] >= LINE_BYTES_MAX) this.#endLine(stream, "");
    this.awaitWritten(UNWRITTEN_BYTES_MAX);
  }

  #endLine(stream: StreamName, latin1: string): void {
    const bytes = this.#unfinishedBytes[stream] + latin1.length;
    this.#unfinishedBytes[stream] = 0;
    add(this.#control, CONTROL.unwrittenBytes, bytes);
    this.#post({ type: "output", chunk: { stream, latin1 }, bytes });
  }
}

/** Packages choose colors by `isTTY` or by `tty.isatty`, so both must describe the driver's streams. */
function actAsTerminals(terminals: Terminals): void {
  const tty = process.getBuiltinModule("node:tty");
  for (const stream of STREAMS) {
    if (terminals[stream] === undefined) continue;
    const methods = Object.fromEntries(TERMINAL_METHODS.map((name) => [name, tty.WriteStream.prototype[name]]));
    Object.assign(process[stream], methods, terminals[stream], { isTTY: true });
  }
  const { isatty } = tty;
  tty.isatty = (descriptor) => {
    const stream = STREAMS[descriptor - 1];
    return stream === undefined ? isatty(descriptor) : terminals[stream] !== undefined;
  };
  syncBuiltinESMExports();
}
