/**
 * Runs a bundle through V8's code cache. Compiling a bundle takes 30 to 60 ms, and a job starts three programs (the
 * driver, the executor and its slots). Loading from the cache takes a third of that. Node's own compile cache is slower.
 *
 * The cache is stored next to the code, so anyone who can write to it could also change the code. A read-only
 * installation runs without a cache. V8 barely validates cached data, so the file name includes the hash and the path of
 * the code and V8's version tag, and the file starts with a checksum.
 *
 * `scripts/bundle.mjs` inlines this module into each entry. It may import only Node built-ins.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import { setTimeout } from "node:timers";
import { fileURLToPath } from "node:url";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import { isMainThread } from "node:worker_threads";
import * as zlib from "node:zlib";
import { bundledError } from "./bundled-error.ts";
import { checkNode } from "./check-node.ts";

const CHECKSUM_BYTES = 4;
/** Cache files per program. Each Node version and each set of V8 flags needs its own. */
const CACHES_KEPT_MAX = 8;
/** By this time a worker thread has run its first tasks or is idle. */
const WORKER_WRITES_AFTER_MS = 300;
/** By this time a driver has run its first job or is waiting for it. */
const MAIN_WRITES_AFTER_MS = 2_000;

/** A bundle evaluates to this function. `scripts/bundle.mjs` wraps the code in it. */
type Program = (
  exports: object,
  require: NodeJS.Require,
  module: { exports: object },
  file: string,
  directory: string,
  /** The entry's `import.meta`, which the code uses to find the other entries. */
  entryMeta: ImportMeta,
  /** The source of `setTimeout` and the other timers, so that fake timers in a user's test do not stall jobs. */
  timers: object,
) => void;

/**
 * Runs the bundle at `path`, relative to the entry, and returns its exports.
 *
 * @param hash the hash of the bundle's source
 * @param shared for a library, the modules that it imports from other bundles, by specifier
 */
export function loadCode(entryMeta: ImportMeta, path: string, hash: string, shared?: Record<string, object>): object {
  checkNode();
  const file = requireFile(entryMeta.url, path);
  // Bundles are ASCII, and latin1 is the fastest encoding to decode.
  const source = readFileSync(file, "latin1");
  const main = new Script("globalThis").runInThisContext() as typeof globalThis;
  const run = (program: unknown): object => {
    const module = { exports: {} };
    const nodeRequire = createRequire(file);
    const require = shared ? Object.assign((id: string) => shared[id] ?? nodeRequire(id), nodeRequire) : nodeRequire;
    (program as Program)(module.exports, require, module, file, dirname(file), entryMeta, main);
    return module.exports;
  };
  // Some test runners (jest) run each test file in its own context, with its own `Array` and `Error`. The code must run
  // in that context, or its results would not be arrays to the test. `Function` compiles it there, without the cache.
  if (main.Array !== Array) return run(new Function(`return ${source}\n//# sourceURL=${file}`)());
  const cacheDirectory = join(dirname(file), "../.code-cache");
  const name = basename(file, ".cjs");
  const tag = cachedDataVersionTag();
  const enabled = process.env["VOLLEY_CODE_CACHE"] !== "off";
  // Cached code remembers its file name, so stack traces would show the old path after an installation has moved.
  // Two versions of Node may have the same tag, and yet crash on each other's cache.
  const owner = enabled ? zlib.crc32(`${file} ${process.version}`) : 0;
  const cacheFile = join(cacheDirectory, `${name}-${hash}-${tag}-${owner}.bin`);
  const cachedData = enabled ? readCache(cacheFile) : undefined;
  const script = new Script(source, {
    filename: file,
    ...(cachedData === undefined ? {} : { cachedData }),
  });
  const exports = run(script.runInThisContext());
  if (enabled && (cachedData === undefined || script.cachedDataRejected === true))
    saveLater(script, (data) => writeCache(cacheDirectory, name, cacheFile, data));
  return exports;
}

/**
 * Saves a script's code once its first job has run, so that the cache includes lazily compiled functions. V8 drops the code of
 * idle functions after a few full collections, as in a script that first loads much data. Every later run would then have to
 * compile them, so the code as it is now is saved if there is more of it.
 */
function saveLater(script: Script, save: (data: Buffer) => void): void {
  const tag = cachedDataVersionTag();
  let atLoad: Buffer | undefined = script.createCachedData();
  const write = (): void => {
    if (atLoad === undefined) return;
    // A cache is only valid under the flags that it was created with.
    const now = cachedDataVersionTag() === tag ? script.createCachedData() : atLoad;
    save(now.length > atLoad.length ? now : atLoad);
    atLoad = undefined;
  };
  setTimeout(write, isMainThread ? MAIN_WRITES_AFTER_MS : WORKER_WRITES_AFTER_MS).unref();
  // A short script ends before the timer. Its slots exit when they are idle, and only a terminated one has no exit event.
  runAtExit(write);
}

/** All entries share one listener, because each has its own copy of this module and Node warns at eleven listeners. */
function runAtExit(write: () => void): void {
  const key = Symbol.for("volley.codeCacheWrites");
  if (!Object.hasOwn(process, key)) {
    const writes: (() => void)[] = [];
    Object.defineProperty(process, key, { value: writes });
    process.once("exit", () => {
      for (const pending of writes) pending();
    });
  }
  (Reflect.get(process, key) as (() => void)[]).push(write);
}

/** Returns the real path of one of the package's files, which is given relative to the URL of an entry. */
export function requireFile(entryUrl: string, path: string): string {
  try {
    return realpathSync(fileURLToPath(new URL(path, entryUrl)));
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === "ENOENT" ? bundledError(error, entryUrl) : error;
  }
}

function readCache(path: string): Buffer | undefined {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch {
    // The cache is missing or unreadable. Compiling from source always works.
    return undefined;
  }
  const data = bytes.subarray(CHECKSUM_BYTES);
  return checksum(data).equals(bytes.subarray(0, CHECKSUM_BYTES)) ? data : undefined;
}

function writeCache(directory: string, name: string, path: string, data: Buffer): void {
  try {
    // Not recursive, because a cluster host removes its copy of the program before its processes exit.
    if (!existsSync(directory)) mkdirSync(directory);
    removeOld(directory, name);
    const scratch = `${path}.${process.pid}-${process.hrtime.bigint()}`;
    writeFileSync(scratch, Buffer.concat([checksum(data), data]), { mode: 0o600 });
    renameSync(scratch, path);
  } catch {
    // The installation is read-only or the disk is full. The cache is optional, so this is not worth a warning.
  }
}

function removeOld(directory: string, name: string): void {
  const own = readdirSync(directory).filter((file) => file.startsWith(`${name}-`));
  if (own.length < CACHES_KEPT_MAX) return;
  for (const file of own) rmSync(join(directory, file), { force: true });
}

function checksum(data: Uint8Array): Buffer {
  const bytes = Buffer.alloc(CHECKSUM_BYTES);
  bytes.writeUInt32LE(zlib.crc32(data));
  return bytes;
}
