import { bindPattern } from "./bind-pattern.js";
import type { CodeWriter } from "./code-writer.js";
import { emitMapInPlace } from "./emit-elementwise.js";
import type { PartsFold } from "./parts-fold.js";
import type { PipelineDraft } from "./pipeline-draft.js";
import { partOf, type RowRef } from "./row-ref.js";
import type { TotalPlace } from "./running-total.js";
import { vectorArguments } from "./vector-arguments.js";

/** Changes the parts of `total` in place. `fn` is the name of the merging function. */
export function emitPartsFold(
  draft: PipelineDraft,
  w: CodeWriter,
  merge: PartsFold,
  fn: string,
  total: TotalPlace,
  value: RowRef,
): void {
  if (merge.byFields !== undefined && takesFields(merge.byFields, value))
    return emitPartsFold(draft, w, merge.byFields, fn, total, value);
  const given = vectorArguments(fn, { params: [merge.other], vectors: merge.reads }, [value]);
  w.block("", () => {
    const constants = merge.captures.length === 0 ? "" : draft.constants(fn, merge.captures, false);
    for (const [index, name] of merge.captures.entries())
      w.line(`const ${name} = ${draft.constant(`${constants}?.[${index}]`)};`);
    bindPattern(draft, w, merge.total, total.ref, "const", new Map());
    bindPattern(draft, w, merge.other, value, "const", given);
    // What is no vector is found out first: it may look at anything as it was.
    const values = merge.values.map(({ key, text }) => {
      const made = draft.fresh("part");
      w.line(`const ${made} = (${text});`);
      return { key, text: made };
    });
    for (const part of merge.vectors) {
      const vector = draft.fresh("part");
      w.line(`const ${vector} = ${total.part(part.key)};`);
      emitMapInPlace(draft, w, part, vector);
    }
    for (const { key, text } of values) w.line(`${total.part(key)} = ${text};`);
  });
}

function takesFields({ other }: PartsFold, value: RowRef): boolean {
  return (
    (value.kind === "tuple" || value.kind === "object" || value.kind === "columns") &&
    other.kind === "fields" &&
    other.fields.every(({ key }) => partOf(value, key) !== undefined)
  );
}
