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
  const [at, end] = [draft.fresh("at"), draft.fresh("end")];
  w.block("", () => {
    w.line(`const ${merge.other} = ${value};`);
    const names = `${merge.element} = ${total}[${at}]${merge.index === undefined ? "" : `, ${merge.index} = ${at}`}`;
    const round = `const ${names}; ${total}[${at}] = (${merge.text});`;
    for (const line of countedLines(at, end, `${total}.length`, round)) w.line(line);
  });
}
