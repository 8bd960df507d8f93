/**
 * A merging function that makes new vectors in any way that `fresh-vectors.ts` knows, and only reads the old ones:
 *
 *     (a, b) => { const sum = new Float64Array(a.length); for (...) sum[i] = a[i] + b[i]; return sum; }
 *     ([a, m], [b, n]) => [add(a, b), m + n]
 *
 * The new vector is made in an array that serves all rows, and copied into the old one, once only the emitted code holds that.
 */

import type { Result } from "./body-text.js";
import type { CodeWriter } from "./code-writer.js";
import { type Path, stepsText } from "./column-reads.js";
import { countedLines } from "./counted-loops.js";
import { type InlineFunction, inlineFunction } from "./inline-function.js";
import type { Pattern } from "./param-pattern.js";
import type { PipelineDraft } from "./pipeline-draft.js";
import { keptText, partAt, type RowRef, tupleRef, type VectorRef, valueRef } from "./row-ref.js";

/** A vector of the total, and what the function calls the old one. */
interface Place {
  readonly path: Path;
  readonly name: string;
}

export interface VectorFold {
  /** For a total whose vectors are surely the language's own. */
  readonly inline: InlineFunction;
  readonly places: readonly Place[];
}

/** Undefined for other functions. */
export function vectorFold(f: unknown): VectorFold | undefined {
  const plain = inlineFunction(f);
  const places = plain?.params.length === 2 ? placesOf(plain.result, plain.params[0], []) : [];
  if (places.length === 0) return undefined;
  const names = places.map(({ name }) => name);
  const inline = inlineFunction(f, names) as InlineFunction;
  return names.every((name) => inline.vectors.has(name) && !inline.givenNames.has(name))
    ? { inline, places }
    : undefined;
}

function placesOf(result: Result, total: Pattern | undefined, path: Path): Place[] {
  if (result.kind === "tuple" && total?.kind === "array")
    return result.items.flatMap((item, key) => placesOf(item, total.items[key], [...path, key]));
  const isMade = result.kind === "value" && result.scratch !== undefined;
  return isMade && total?.kind === "name" ? [{ path, name: total.name }] : [];
}

/** Where a function's results go: see `FunctionCalls.fold`. */
interface Total {
  /** The name of the merging function. */
  readonly fn: string;
  readonly old: string;
  readonly own: string;
  readonly to: string;
}

/** `inlined` writes the function's body, and gives its result; `called` writes what puts the result of a call into `to`. */
export function emitVectorFold(
  draft: PipelineDraft,
  w: CodeWriter,
  { inline, places }: VectorFold,
  { fn, old, own, to }: Total,
  inlined: () => RowRef,
  called: () => void,
): void {
  const vectors: (readonly [made: VectorRef, steps: string])[] = [];
  const ofOwned = () => {
    const result = inlined();
    for (const { path, name } of places) {
      const made = partAt(result, path) as VectorRef;
      made.scratch.needs.push({ fn, needs: inline.vectors.get(name) ?? [] });
      vectors.push([made, stepsText(path)]);
    }
    w.branch(
      vectors.map(([{ scratch, text }, steps]) => `${scratch.name}.fits(${text}, ${old}${steps})`).join(" && "),
      () => {
        const copies = new Map(vectors.map(([made, steps]) => [made, emitCopy(draft, w, made.text, old + steps)]));
        w.line(`${to} = ${keptText(replaced(result, copies))};`);
      },
      () => w.line(`${own} = false; ${to} = ${keptText(result)};`),
    );
  };
  w.branch(own, ofOwned, () => {
    called();
    const serves = vectors.map(([{ scratch }, steps]) => `${scratch.name}.serves(${to}${steps})`);
    const copies = vectors.map(([, steps]) => `${to}${steps} = ${to}${steps}.slice();`);
    w.line(`if (${serves.join(" && ")}) { ${own} = true; ${copies.join(" ")} }`);
  });
}

function emitCopy(draft: PipelineDraft, w: CodeWriter, from: string, into: string): RowRef {
  const [to, at, end] = [draft.fresh("to"), draft.fresh("at"), draft.fresh("end")];
  w.line(`const ${to} = ${into};`);
  for (const line of countedLines(at, end, `${to}.length`, `${to}[${at}] = ${from}[${at}];`)) w.line(line);
  return valueRef(to);
}

function replaced(row: RowRef, others: ReadonlyMap<RowRef, RowRef>): RowRef {
  return others.get(row) ?? (row.kind === "tuple" ? tupleRef(...row.items.map((item) => replaced(item, others))) : row);
}
