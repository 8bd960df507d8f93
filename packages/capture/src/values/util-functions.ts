import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { CaptureRun } from "../graph/capture-run.js";
import { type GraphNode, isReferent } from "../graph/graph.js";
import type { Inspector } from "../inspector/inspector.js";
import { builtinPromisedBy } from "../modules/module-refs.js";

/** Returns false if the function was not created by `node:util`. */
export function expandUtilFunction(run: CaptureRun, node: GraphNode, fn: Function, url: string): boolean {
  const call = utilCallOf(fn, url, run.inspector);
  if (call === undefined) return false;
  for (const arg of call.args) run.graph.reach(arg, node, { kind: "silent" });
  node.description = { kind: NODE.called, strings: ["node:util", call.factory], slots: call.args };
  node.hard = call.args.filter(isReferent);
  return true;
}

/** A function created by `node:util`, described by the call that recreates it on an executor. */
interface UtilCall {
  readonly factory: "promisify" | "deprecate" | "debuglog";
  readonly args: readonly unknown[];
}

function utilCallOf(fn: Function, url: string, inspector: Inspector): UtilCall | undefined {
  const builtin = builtinPromisedBy(fn);
  if (builtin !== undefined) return { factory: "promisify", args: [builtin] };
  if (!url.startsWith("node:internal/util")) return undefined;
  const { scopes } = inspector.functionSnapshot(fn);
  const section: unknown = scopes.find(({ description }) => description === "Closure (debuglog)")?.object["set"];
  if (typeof section === "string") return { factory: "debuglog", args: [section] };
  for (const [factory, variable] of [
    ["promisify", "original"],
    ["deprecate", "fn"],
  ] as const) {
    const original: unknown = scopes.find(({ description }) => description === `Closure (${factory})`)?.object[
      variable
    ];
    if (typeof original === "function")
      return { factory, args: [original, `${original.name || "this"} is deprecated`] };
  }
  return undefined;
}
