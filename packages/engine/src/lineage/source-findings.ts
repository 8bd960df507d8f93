/** Remembers how to ask a source what it has found out about its files, for `explain()`. */

import type { RddNode } from "./node.js";

/** Returns a sentence, or undefined if there is nothing to say. It may read files. */
export type Findings = () => Promise<string | undefined>;

const nodeToFindings = new WeakMap<RddNode, Findings>();

export function setFindings(node: RddNode, findings: Findings): void {
  nodeToFindings.set(node, findings);
}

/** Returns a sentence for each source of a node that has findings. */
export async function findingsOf(root: RddNode): Promise<string[]> {
  const sentences: string[] = [];
  const nodes = new Set([root]);
  for (const node of nodes) {
    for (const input of node.inputs) nodes.add(input);
    const sentence = await nodeToFindings.get(node)?.();
    if (sentence !== undefined) sentences.push(`${node.site}: ${sentence}`);
  }
  return sentences;
}
