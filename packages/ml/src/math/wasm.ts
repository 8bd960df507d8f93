/** Loads the SIMD kernels. Their callers have plain loops that give the same results where a kernel cannot be used. */

export interface WasmExports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): void };
}

/** TypeScript declares the WebAssembly global only for browsers. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { readonly exports: unknown };
};

const PAGE_BYTES = 1 << 16;
/** The memory never shrinks, and no budget accounts for it. */
const MEMORY_BYTES_MAX = 32 << 20;

export function instantiate<Exports extends WasmExports>(base64: string): Exports | null {
  try {
    return new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(base64, "base64"))).exports as Exports;
  } catch {
    // The processor lacks SIMD, or the address space is limited.
    return null;
  }
}

/** Returns a kernel's memory, grown to at least `bytes`, or undefined if there is no kernel or that is too much. */
export function memoryOf(kernel: WasmExports | null, bytes: number): ArrayBuffer | undefined {
  if (kernel === null || bytes > MEMORY_BYTES_MAX) return undefined;
  const { memory } = kernel;
  if (bytes > memory.buffer.byteLength) memory.grow(Math.ceil((bytes - memory.buffer.byteLength) / PAGE_BYTES));
  return memory.buffer;
}
