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
import { keptByMakers } from "./helper-calls.js";
import { type InlineFunction, inlineFunction, inlineText } from "./inline-function.js";
import { elementsOf, type Pattern } from "./param-pattern.js";
import type { PipelineDraft } from "./pipeline-draft.js";
import { keptText, partAt, type RowRef, type VectorRef, valueRef } from "./row-ref.js";
import { withTotalApart } from "./total-apart.js";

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
  return plain?.params.length === 2 && plain.scratches.length > 0 ? foldOf(f) : undefined;
}

const foldOf = keptByMakers((written, makers): VectorFold | undefined => {
  const inlineOf = (text: string, vectors: readonly string[] = []) => inlineText(text, false, { makers, vectors });
  const text = withTotalApart(written, keysOf(inlineOf(written)?.result));
  const apart = inlineOf(text);
  const places = apart === undefined ? [] : placesOf(apart.result, apart.params[0], []);
  const names = places.map(({ name }) => name);
  const inline = places.length === 0 ? undefined : inlineOf(text, names);
  return inline && names.every((name) => inline.vectors.has(name) && !inline.givenNames.has(name))
    ? { inline, places }
    : undefined;
});

function keysOf(result: Result | undefined): Path {
  return result?.kind === "tuple" ? [...result.items.keys()] : result?.kind === "object" ? result.names : [];
}

function placesOf(result: Result, total: Pattern | undefined, path: Path): Place[] {
  if (result.kind !== "value")
    return keysOf(result).flatMap((key, index) => {
      const [field, ...others] = (total && elementsOf(total))?.filter((each) => String(each.key) === String(key)) ?? [];
      return others.length > 0 ? [] : placesOf(result.items[index] as Result, field?.pattern, [...path, key]);
    });
  return result.scratch !== undefined && total?.kind === "name" ? [{ path, name: total.name }] : [];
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
  if (row.kind !== "tuple" && row.kind !== "object") return others.get(row) ?? row;
  return { ...row, items: row.items.map((item) => replaced(item, others)) };
}
