/**
 * Loads the bundles of libraries in a slot. A library's imports of `volley`, `volley/extend` and `volley/internal`
 * resolve to the slot's own modules, so both use the same classes, and the driver's code is never loaded.
 */

import { createRequire } from "node:module";
import { registerLibraryValues, setLibraryLoader } from "@volley/engine/closure/known-values.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import {
  Accumulator,
  CollectionAccumulator,
  DoubleAccumulator,
  LongAccumulator,
} from "@volley/engine/lineage/accumulator.js";
import { Broadcast } from "@volley/engine/lineage/broadcast.js";
import { HashPartitioner, Partitioner, RangePartitioner } from "@volley/engine/lineage/partitioner.js";
import { StatCounter } from "@volley/engine/lineage/stat-counter.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { TaskContext } from "@volley/engine/runtime/task/task-context.js";
import * as taskApi from "./api.js";
import "./csv-boundaries.js";
import "./output.js";
import "./shuffle.js";
import "./splits.js";

/** The exports of `entries/library-<name>.cjs`, which `scripts/bundle.mjs` writes next to the slot's entry. */
interface LibraryEntry {
  load(resolve: (specifier: string) => object): Bundle;
}

/** The exports of a library, unless its bundle has evaluated only what tasks need. Then `wholeLibrary` returns them. */
interface Bundle {
  readonly wholeLibrary?: () => object;
}

const CORE = {
  Accumulator,
  Broadcast,
  CollectionAccumulator,
  DoubleAccumulator,
  HashPartitioner,
  LongAccumulator,
  Partitioner,
  RangePartitioner,
  StatCounter,
  StorageLevel,
  TaskContext,
  VolleyError,
};

const modules = new Map<string, object>([
  ["volley", withDriverOnlyStubs(CORE)],
  ["volley/extend", withDriverOnlyStubs(taskApi)],
  ["volley/internal", withDriverOnlyStubs(taskApi)],
  ["@volley/engine/closure/known-values.js", { registerLibraryValues }],
]);

/** Makes this thread load a library when a closure first refers to one of its registered values. */
export function enableLibraries(): void {
  setLibraryLoader((library, isDone) => {
    load(`volley/${library}`);
    if (!isDone()) resolve(`volley/${library}`);
  });
}

function resolve(specifier: string): object {
  const bundle = load(specifier);
  // The core answers every name with a stub.
  return Object.hasOwn(bundle, "wholeLibrary") ? bundle.wholeLibrary!() : bundle;
}

function load(specifier: string): Bundle {
  let exports = modules.get(specifier);
  if (exports === undefined) {
    const entry = createRequire(import.meta.url)(`./library-${specifier.slice("volley/".length)}.cjs`) as LibraryEntry;
    exports = entry.load(resolve);
    modules.set(specifier, exports);
  }
  return exports;
}

/**
 * A library may import `RDD` or `mapBatches` in a module that also has task code, so using them must fail only when
 * they are called. The stubs are inherited, which keeps access to the real exports fast.
 */
function withDriverOnlyStubs(exports: object): object {
  const stubs = new Proxy(Object.create(null), {
    get: (_, name) =>
      function driverOnly(): never {
        throw new VolleyError("CONTEXT_IN_CLOSURE", `${String(name)} is available only on the driver, not in a task`);
      },
  });
  return Object.setPrototypeOf({ __esModule: true, ...exports }, stubs);
}
