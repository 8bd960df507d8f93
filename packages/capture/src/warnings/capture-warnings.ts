/** Warnings about closures that run without errors but probably not as intended. */

import { types } from "node:util";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import type { UserPlace } from "@volley/engine/lib/errors.js";
import type { WarningCode } from "@volley/engine/lib/warning-codes.js";
import type { GraphNode } from "../graph/graph.js";

export interface CaptureWarning {
  readonly code: WarningCode;
  readonly variable: string;
  readonly place: UserPlace;
  readonly message: string;
}

/** Executors warn of other state that tasks change (`watched-variables.ts`). */
export function captureWarnings(nodes: readonly GraphNode[], options: CaptureOptions): CaptureWarning[] {
  return nodes.flatMap((node) => (types.isSharedArrayBuffer(node.value) ? sharedMemoryWarning(node, options) : []));
}

export const SHARED_MEMORY_ADVICE =
  "Tasks get a copy, so neither the driver nor other tasks see what they write to it. Use an accumulator, or return the results as rows";

function sharedMemoryWarning(buffer: GraphNode, options: CaptureOptions): CaptureWarning[] {
  let variable: string | undefined;
  for (let node: GraphNode | undefined = buffer; node !== undefined; node = node.from) {
    if (node.step.kind === "variable") variable ??= node.step.name;
    if (node.step.kind !== "root") continue;
    const { operator, ...place } = options.describe(node.step.index);
    const where = variable === undefined ? "" : ` in \`${variable}\``;
    const message = `${operator} captures a SharedArrayBuffer${where}. ${SHARED_MEMORY_ADVICE}`;
    return [{ code: "SHARED_MEMORY_COPIED", variable: "SharedArrayBuffer", place, message }];
  }
  return [];
}
