import type { CodeWriter } from "./code-writer.js";
import { countedLines } from "./counted-loops.js";
import type { ElementwiseFold } from "./elementwise-fold.js";
import type { PipelineDraft } from "./pipeline-draft.js";

/** The loop of a merging function that changes the vector `total` in place. */
export function emitElementwise(
  draft: PipelineDraft,
  w: CodeWriter,
  merge: ElementwiseFold,
  total: string,
  value: string,
): void {
  w.block("", () => {
    w.line(`const ${merge.other} = ${value};`);
    emitMapInPlace(draft, w, merge, total);
  });
}

/** Each element of `vector` becomes what `text` makes of it. */
export function emitMapInPlace(
  draft: PipelineDraft,
  w: CodeWriter,
  { element, index, text }: Pick<ElementwiseFold, "element" | "index" | "text">,
  vector: string,
): void {
  const [at, end] = [draft.fresh("at"), draft.fresh("end")];
  const names = `${element} = ${vector}[${at}]${index === undefined ? "" : `, ${index} = ${at}`}`;
  const round = `const ${names}; ${vector}[${at}] = (${text});`;
  for (const line of countedLines(at, end, `${vector}.length`, round)) w.line(line);
}
