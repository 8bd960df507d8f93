/**
 * The reference bzip2 library, compiled to WebAssembly. Unlike the JavaScript decoders, it reads the randomised blocks
 * that Hadoop and Spark write. It can only be loaded asynchronously, so a slot loads it before a task that needs it.
 */

import type Bzip2 from "@foxglove/wasm-bz2";
import { assert } from "@volley/engine/lib/assert.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";

/** A block holds up to 900,000 bytes, in which every 5 bytes can encode a run of 259. */
const BLOCK_OUTPUT_BYTES_MAX = (900_000 / 5) * 259;
/** Enough for a block without long runs. WebAssembly memory never shrinks, so the maximum is not the first choice. */
const BLOCK_OUTPUT_BYTES_USUAL = 2 << 20;

let library: Bzip2 | undefined;

/** True if `loadBzip2Decoder` must be awaited before the task runs. */
export function needsBzip2Decoder({ inputs }: TaskSpec): boolean {
  if (library !== undefined) return false;
  return inputs.some((input) => input.kind === "splits" && input.splits.some(({ codec }) => codec === "bzip2"));
}

export async function loadBzip2Decoder(): Promise<void> {
  const { default: loader } = await import("@foxglove/wasm-bz2");
  // Emscripten's start-up code adds handlers that rethrow. The slot reports uncaught errors itself.
  const emitter: NodeJS.EventEmitter = process;
  const before = ["uncaughtException", "unhandledRejection"].map((name) => [name, emitter.listeners(name)] as const);
  const loading = loader.init();
  for (const [name, listeners] of before) {
    for (const listener of emitter.listeners(name)) {
      if (!listeners.includes(listener)) emitter.off(name, listener as () => void);
    }
  }
  library = await loading;
}

/** Decompresses a bzip2 stream of one block. Throws if the block is damaged. */
export function decodeBzip2Block(stream: Uint8Array): Uint8Array {
  assert(library !== undefined, "the bzip2 decoder is loaded before the task starts");
  try {
    return library.decompress(stream, BLOCK_OUTPUT_BYTES_USUAL);
  } catch {
    // The output did not fit, or the block is damaged and fails again here.
    return library.decompress(stream, BLOCK_OUTPUT_BYTES_MAX);
  }
}
