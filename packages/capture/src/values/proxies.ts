/**
 * Serializes a proxy as its target and handler, read through the inspector. Accessing the proxy itself would run its
 * traps.
 */

import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { isReferent } from "../graph/graph.js";

export function expandProxy(run: CaptureRun, node: GraphNode, proxy: object): void {
  const parts = run.inspector.internal(proxy, "[[Target]]", "[[Handler]]").filter(isReferent);
  if (parts.length < 2) throw run.captureError(node, { what: "a revoked Proxy", hint: "Capture its target instead." });
  for (const part of parts) run.graph.reach(part, node, { kind: "silent" });
  node.description = { kind: NODE.construct, strings: ["Proxy"], numbers: [1], slots: parts };
  node.hard = parts;
}
