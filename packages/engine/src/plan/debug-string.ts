/** Formats a lineage like Spark's RDD.toDebugString: one line per RDD, indented at each shuffle boundary. */

import { isExchange } from "../compiler/lineage-traversal.js";
import { labelOf } from "../compiler/operator-registry.js";
import type { RddNode } from "../lineage/node.js";

/** A shared ancestor is printed once per path to it, and nested diamonds have exponentially many paths. */
const DEBUG_LINES_MAX = 5000;

/** The details that are printed for an RDD in addition to its lineage. */
export interface DebugMetadata {
  numPartitions(node: RddNode): number;
  name(node: RddNode): string | undefined;
  /** "" when not persisted. */
  persistence(node: RddNode): string;
  /** `CachedPartitions: 2; MemorySize: 1.2 KiB; DiskSize: 0 B`, or undefined. */
  storage(node: RddNode): string | undefined;
  checkpoint(node: RddNode): RddNode | undefined;
}

const COGROUPS: ReadonlySet<string> = new Set(["CoGroupedRDD", "SubtractedRDD"]);

interface Item {
  readonly node: RddNode;
  readonly prefix: string;
  readonly afterShuffle: boolean;
  readonly isLast: boolean;
}

export function debugString(root: RddNode, metadata: DebugMetadata): string {
  const lines: string[] = [];
  const stack: Item[] = [];
  const children = (node: RddNode, prefix: string) => {
    const checkpoint = metadata.checkpoint(node);
    const inputs = checkpoint === undefined ? node.inputs : [checkpoint];
    for (let index = inputs.length - 1; index >= 0; index--) {
      const input = inputs[index]!;
      const isOwnShuffle = checkpoint === undefined && isPartOf(input, node);
      stack.push({
        node: isOwnShuffle ? input.inputs[0]! : input,
        prefix,
        afterShuffle: isOwnShuffle || (checkpoint === undefined && isExchange(node)),
        isLast: index === inputs.length - 1,
      });
    }
  };
  const count = formatPartitionCount(root, metadata);
  const below = stageIndent(count);
  printNode(lines, root, metadata, `${count} `, `${below} `);
  children(root, below);
  while (stack.length > 0) {
    if (lines.length >= DEBUG_LINES_MAX) {
      lines.push(`… truncated after ${DEBUG_LINES_MAX} lines`);
      break;
    }
    const { node, prefix, afterShuffle, isLast } = stack.pop() as Item;
    if (!afterShuffle) {
      printNode(lines, node, metadata, prefix, prefix);
      children(node, prefix);
      continue;
    }
    const outer = prefix.replace(/\|\s+$/, "");
    const own = formatPartitionCount(node, metadata);
    const inner = `${outer}${isLast ? "  " : "| "}${stageIndent(own)}`;
    printNode(lines, node, metadata, `${outer}+-${own} `, inner);
    children(node, inner);
  }
  return lines.join("\n");
}

/** Whether `shuffle` feeds one side of a cogroup. Spark models these shuffles as dependencies, not as RDDs. */
function isPartOf(shuffle: RddNode, node: RddNode): boolean {
  return isExchange(shuffle) && shuffle.site === node.site && COGROUPS.has(labelOf(node));
}

function formatPartitionCount(node: RddNode, metadata: DebugMetadata): string {
  return `(${metadata.numPartitions(node)})`;
}

/** Returns the indentation with the vertical bar that goes under a stage's partition count. */
function stageIndent(count: string): string {
  const left = (count.length - 1) >> 1;
  return `${" ".repeat(left)}|${" ".repeat(count.length - left)}`;
}

function printNode(lines: string[], node: RddNode, metadata: DebugMetadata, first: string, further: string): void {
  const name = metadata.name(node);
  lines.push(
    `${first}${name === undefined ? "" : `${name} `}${labelOf(node)}[${node.id}] at ${node.site} [${metadata.persistence(node)}]`,
  );
  const storage = metadata.storage(node);
  if (storage !== undefined) lines.push(`${further}    ${storage}`);
}
