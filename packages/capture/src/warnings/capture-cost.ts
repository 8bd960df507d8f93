/** Warns about the variable that makes a capture slow, so that users know why their program paused for seconds. */

import { causeOfCopy } from "../configuration/package-checks.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { scriptPath } from "../inspector/scripts.js";
import type { CaptureWarning } from "./capture-warnings.js";

const SLOW_CAPTURE_MS = 3000;
/** With fewer functions, the cause is something else, such as large data or a busy machine. */
const FUNCTION_COUNT_THRESHOLD = 100;

export function costWarnings(
  nodes: readonly GraphNode[],
  { options, packages }: CaptureRun,
  ms: number,
): CaptureWarning[] {
  if (ms < SLOW_CAPTURE_MS) return [];
  const counts = new Map<GraphNode, number>();
  const known = new Map<GraphNode, GraphNode | undefined>();
  for (const node of nodes) {
    const variable = node.fn === undefined ? undefined : variableOf(node, known);
    if (variable !== undefined) counts.set(variable, (counts.get(variable) ?? 0) + 1);
  }
  const [most] = [...counts].sort(([, one], [, other]) => other - one);
  if (most === undefined || most[1] < FUNCTION_COUNT_THRESHOLD) return [];
  const [{ step, from }, count] = most;
  const variable = step.kind === "variable" ? step.name : "";
  const { operator, ...place } = options.describe(from?.step.kind === "root" ? from.step.index : 0);
  const files = nodes.flatMap((node) =>
    node.fn && variableOf(node, known) === most[0] ? scriptPath(node.fn.definedAt.file) : [],
  );
  const countIn = (root: string) => files.filter((file) => file.startsWith(root)).length;
  const copied = packages.roots.filter((root) => countIn(root) > 0).sort((a, b) => countIn(b) - countIn(a));
  const advice =
    copied.map(causeOfCopy).find((cause) => cause !== undefined) ??
    "If it is a package that the program configures, do that in vc.setup, or name it in the option unconfiguredPackages. Otherwise create it inside the function, or at the top level of a module that the function imports; if this is a bundle, exclude packages from it";
  const message = `The function passed to ${operator} captures \`${variable}\`, which contains ${count} functions: serializing them took ${Math.round(ms / 1000)} s. ${advice}`;
  return [{ code: "COSTLY_CAPTURE", variable, place, message }];
}

/** Returns the variable of a root function through which a value was reached. */
function variableOf(node: GraphNode, known: Map<GraphNode, GraphNode | undefined>): GraphNode | undefined {
  const passed: GraphNode[] = [];
  let at: GraphNode | undefined = node;
  while (at !== undefined && !known.has(at) && !(at.step.kind === "variable" && at.from?.step.kind === "root")) {
    passed.push(at);
    at = at.from;
  }
  const found = at !== undefined && known.has(at) ? known.get(at) : at;
  for (const one of passed) known.set(one, found);
  return found;
}
