/**
 * Vectors that a function of whole partitions only reads, in `for (const { x, y } of rows)`. Rows are made ahead of it, so one array does not serve them all; but
 * it cannot tell a typed array from a view into a larger one, which costs a tenth (`task/vector-views.ts`).
 */

import { analyzeFunction } from "../closure/facts.js";
import type { AnyNode, FunctionNode } from "../closure/syntax.js";
import type { Path } from "./column-reads.js";
import { keptByText } from "./kept-by-text.js";
import { elementsOf, nodesOf, type Pattern, patternOf } from "./param-pattern.js";
import type { ParamUses } from "./param-reads.js";
import { loopUses } from "./partition-reads.js";
import { editedCut } from "./text-cut.js";
import type { Need } from "./vector-needs.js";
import { fieldAliases, isField, isNamed } from "./vector-places.js";
import { VectorReads, type VectorUses } from "./vector-reads.js";

export interface PartitionVector {
  readonly path: Path;
  readonly needs: readonly Need[];
}

/** Of the rows that the parameter `param` iterates over. */
export function partitionVectors(f: Function, param: number): readonly PartitionVector[] {
  return byParam(f)?.[param] ?? [];
}

const byParam = keptByText((text) => {
  const { facts, parsed, free } = analyzeFunction(text);
  if (parsed === undefined || free === undefined || facts.usesArguments || facts.usesEval) return undefined;
  if (facts.kind !== "arrow" && facts.kind !== "function") return undefined;
  const [node, cut] = [parsed.node as FunctionNode, editedCut(parsed, [])];
  const loops = [...nodesOf(node.body)].filter(({ type }) => type === "ForOfStatement");
  return facts.params.map((name = "") => {
    const [use, ...others] = free.parameterUses.get(name) ?? [];
    const isRows = (right: AnyNode) => isNamed(name)(right) && right.start - parsed.base === use?.start;
    const loop = others.length === 0 ? loops.find(({ right }) => isRows(right as AnyNode)) : undefined;
    const left = loop?.["left"] as AnyNode | undefined;
    if (loop === undefined || left?.["kind"] !== "const") return [];
    const pattern = patternOf((left["declarations"] as [{ id: AnyNode }])[0].id, parsed);
    const uses = loopUses(loop, ({ start, end }) => cut(start, end));
    return pattern === undefined ? [] : vectorsOf(new VectorReads(node, facts.freeNames), pattern, uses);
  });
});

function vectorsOf(reads: VectorReads, row: Pattern, { paths, lent }: ParamUses): PartitionVector[] {
  if (row.kind !== "name")
    return (elementsOf(row) ?? []).flatMap(({ key, pattern }, _, all) =>
      pattern.kind === "name" && all.filter((other) => other.key === key).length === 1
        ? found([key], reads.uses(isNamed(pattern.name)))
        : [],
    );
  const keys = new Set([...paths, ...lent.map(({ path }) => path)].map(([key]) => key));
  if (keys.has(undefined)) return found([], reads.uses(isNamed(row.name)));
  return ([...keys] as Path).flatMap((key) =>
    found([key], reads.uses(isField(row.name, key), { alias: fieldAliases(row.name, key) })),
  );
}

function found(path: Path, uses: VectorUses | undefined): PartitionVector[] {
  return uses?.areVectors === true ? [{ path, needs: uses.needs }] : [];
}
