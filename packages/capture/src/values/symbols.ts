/** Serializes symbols. */

import { createRequire } from "node:module";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { NodeDescription } from "@volley/engine/closure/envelope-writer.js";
import { wellKnownSymbol } from "@volley/engine/closure/global-paths.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { sentinelOf } from "../graph/package-references.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import type { ModuleRef } from "../modules/module-refs.js";

const { cache } = createRequire(import.meta.url);

/**
 * Symbols exported by package files. They are serialized by reference, because functions loaded by name would not find
 * properties keyed by a copy.
 */
const symbolToRef = memoizePerCapture(() => {
  const found = new Map<symbol, ModuleRef>();
  for (const [file, module] of Object.entries(cache)) {
    const exported: unknown = module?.exports;
    if (!isPackageFile(file) || typeof exported !== "object" || exported === null) continue;
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(exported))) {
      if (typeof value === "symbol" && !found.has(value)) found.set(value, { specifier: file, file, path: [name] });
    }
  }
  return found;
});

export function expandSymbol(run: CaptureRun, node: GraphNode, symbol: symbol): void {
  const copy = symbolNode(symbol);
  const ref = copy.kind === NODE.symbol ? (symbolToRef().get(symbol) ?? sentinelOf(run.packages, symbol)) : undefined;
  if (ref === undefined) node.description = copy;
  else run.describeAsModule(node, ref);
}

function symbolNode(symbol: symbol): NodeDescription {
  const key = Symbol.keyFor(symbol);
  if (key !== undefined) return { kind: NODE.symbolFor, strings: [`=${key}`] };
  const { description } = symbol;
  const name = description?.startsWith("Symbol.") === true ? description.slice("Symbol.".length) : undefined;
  if (name !== undefined && wellKnownSymbol(name) === symbol) return { kind: NODE.symbolFor, strings: [`@@${name}`] };
  return { kind: NODE.symbol, slots: [description] };
}
