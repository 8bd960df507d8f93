/** Remembers how to ask a source what it has found out about its files, for `explain()`. */

import type { RddNode } from "./node.js";

/** Returns a sentence, or undefined if there is nothing to say. It may read files. */
export type Findings = () => Promise<string | undefined>;

const nodeToFindings = new WeakMap<RddNode, Findings>();

export function setFindings(node: RddNode, findings: Findings): void {
  nodeToFindings.set(node, findings);
}

/** Returns each source of a node that can have findings. */
export function sourcesWithFindings(root: RddNode): [RddNode, Findings][] {
  const sources: [RddNode, Findings][] = [];
  const nodes = new Set([root]);
  for (const node of nodes) {
    for (const input of node.inputs) nodes.add(input);
    const findings = nodeToFindings.get(node);
    if (findings !== undefined) sources.push([node, findings]);
  }
  return sources;
}
