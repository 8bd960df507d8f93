/** Emits the way out of a fused loop for rows that other slots may steal. See `OwnedRun`. */

import { type Expression, isLiteral, substitute, type Variable, variable } from "../ir/expression.js";
import { codeOf } from "./expressions.js";
import { type FunctionBuilder, ROW_RUN } from "./function-builder.js";

/** Writes the code that passes an output of the run to the sink. */
export type EmitOutput = (output: Variable) => void;

/** Writes `emitOwnRow`, behind the test whether the row is offered instead. */
export function emitOffer(fn: FunctionBuilder, row: Expression, emitOutput: EmitOutput, emitOwnRow: () => void): void {
  const complete = substitute(row, (name) => fn.completeRecords.get(name));
  const offered = [codeOf(complete), fn.rowPosition ?? []].flat().join(", ");
  const isOffered = fn.local(fn.fresh("isOffered"), `${ROW_RUN}.begin() && ${ROW_RUN}.offer(${offered})`);
  const ownRow = fn.w.capture(() => fn.w.block(`if (!${isOffered})`, emitOwnRow));
  fn.w.block(`if (${ROW_RUN}.mustDrain)`, () => {
    // The sink may hold earlier rows of this batch by their indices.
    fn.w.paste([...fn.afterRows]);
    emitOutputs(fn, "for", `${ROW_RUN}.drain()`, emitOutput);
  });
  fn.w.paste(ownRow);
}

export function emitOutputs(fn: FunctionBuilder, loop: "for" | "for await", outputs: string, emit: EmitOutput): void {
  const output = fn.fresh("output");
  // These outputs come from earlier rows than the one that the reader is at.
  const { rowPosition } = fn;
  fn.rowPosition = undefined;
  fn.loop(`${loop} (const ${output} of ${outputs})`, () => emit(variable(output)));
  fn.rowPosition = rowPosition;
}

/**
 * Describes a value as the literal that it is known to be. A sink then writes the same bytes for a stolen row as for any
 * other, which matters because the driver compares the checksums of a map output that is computed again.
 */
export function shapedLike(template: Expression, value: Expression): Expression {
  if (!isLiteral(template)) return value;
  const items = template.items.map((item, at) => {
    const key = template.kind === "object" ? (template.names[at] as string) : at;
    return shapedLike(item, (isLiteral(value) ? value.items[at] : undefined) ?? { kind: "property", of: value, key });
  });
  return { ...template, items };
}
