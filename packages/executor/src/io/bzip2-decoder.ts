/**
 * The reference bzip2 library, compiled to WebAssembly. Unlike the JavaScript decoders, it reads the randomised blocks
 * that Hadoop and Spark write. The package's own loader is asynchronous, but any reader may meet such a file in the middle of a
 * task. So this uses its Emscripten module, whose hook `instantiateWasm` allows a synchronous start.
 */

import { readFileSync } from "node:fs";
import createModule from "@foxglove/wasm-bz2/wasm/module.js";

interface Bzip2Module {
  readonly HEAPU8: Uint8Array;
  _malloc(bytes: number): number;
  _free(address: number): void;
  decompress(
    to: number,
    capacity: number,
    from: number,
    length: number,
    small: number,
  ): { code: number; error?: string; buffer?: Uint8Array };
}

/** TypeScript declares the WebAssembly global only for browsers. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { readonly exports: object };
};

/** A block holds up to 900,000 bytes, in which every 5 bytes can encode a run of 259. */
const BLOCK_OUTPUT_BYTES_MAX = (900_000 / 5) * 259;
/** Enough for a block without long runs. WebAssembly memory never shrinks, so the maximum is not the first choice. */
const BLOCK_OUTPUT_BYTES_USUAL = 2 << 20;

let library: Bzip2Module | undefined;

/** Decompresses a bzip2 stream of one block. Throws if the block is damaged. */
export function decodeBzip2Block(stream: Uint8Array): Uint8Array {
  library ??= load();
  try {
    return decompress(library, stream, BLOCK_OUTPUT_BYTES_USUAL);
  } catch {
    // The output did not fit, or the block is damaged and fails again here.
    return decompress(library, stream, BLOCK_OUTPUT_BYTES_MAX);
  }
}

function decompress(module: Bzip2Module, stream: Uint8Array, capacity: number): Uint8Array {
  const from = module._malloc(stream.length);
  const to = module._malloc(capacity);
  try {
    module.HEAPU8.set(stream, from);
    const { code, error, buffer } = module.decompress(to, capacity, from, stream.length, 0);
    if (code !== 0 || buffer === undefined) throw new Error(`bzip2 failed with ${error ?? code}`);
    return new Uint8Array(buffer);
  } finally {
    module._free(from);
    module._free(to);
  }
}

function load(): Bzip2Module {
  let path = "";
  const locateFile = (name: string, directory: string) => {
    path = directory + name;
    return path;
  };
  // Emscripten adds the module's members to this object.
  const module = {
    get locateFile() {
      return locateFile;
    },
    set locateFile(_) {
      // The package would replace the hook with one that finds the same file, but does not tell us.
    },
    instantiateWasm(imports: object, receive: (instance: object) => void) {
      const instance = new WebAssembly.Instance(new WebAssembly.Module(readFileSync(path)), imports);
      receive(instance);
      return instance.exports;
    },
  };
  // Its start-up code adds handlers that rethrow. The slot reports uncaught errors itself.
  const emitter: NodeJS.EventEmitter = process;
  const before = ["uncaughtException", "unhandledRejection"].map((name) => [name, emitter.listeners(name)] as const);
  // The types of the package describe its CommonJS file as an ES module.
  void (createModule as unknown as (module: object) => unknown)(module);
  for (const [name, listeners] of before) {
    for (const listener of emitter.listeners(name)) {
      if (!listeners.includes(listener)) emitter.off(name, listener as () => void);
    }
  }
  return module as unknown as Bzip2Module;
}
