/** Runs the SIMD kernel. A thread has one instance, so each caller copies its results before another reader runs. */

import { KERNEL_BASE64 } from "./compiled.js";
import { PLAN } from "./layout.js";

/** The functions are described in `packages/extend/kernel`. */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): void };
  indexCsv(length: number, offset: number, separator: number, quote: number, escapeByte: number): number;
  readJsonLines(length: number, root: number): number;
  tapeWords(): number;
}

interface Kernel {
  readonly exports: Exports;
  readonly bytes: Uint8Array;
  readonly words: Int32Array;
}

/** TypeScript declares the WebAssembly global only for browsers. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { readonly exports: Exports };
};

const PAGE_BYTES = 1 << 16;

let kernel: Kernel | undefined;

/** Returns the kernel, with this text in its memory and with room for a plan. The text has at most `TEXT_BYTES_MAX` bytes. */
export function kernelWith(text: Uint8Array, planBytes = 0): Kernel {
  if (kernel === undefined || kernel.bytes.length < PLAN + planBytes) {
    const { exports } =
      kernel ?? new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(KERNEL_BASE64, "base64")));
    const { memory } = exports;
    memory.grow(Math.ceil((PLAN + planBytes - memory.buffer.byteLength) / PAGE_BYTES));
    kernel = { exports, bytes: new Uint8Array(memory.buffer), words: new Int32Array(memory.buffer) };
  }
  kernel.bytes.set(text);
  return kernel;
}

/** Copies words of the kernel's memory to `target`, or to a larger array. Returns the one that has them. */
export function copyWords(
  { words }: Kernel,
  address: number,
  count: number,
  target: Int32Array<ArrayBuffer>,
): Int32Array<ArrayBuffer> {
  const copy = target.length < count ? new Int32Array(2 * count) : target;
  copy.set(words.subarray(address / 4, address / 4 + count));
  return copy;
}
