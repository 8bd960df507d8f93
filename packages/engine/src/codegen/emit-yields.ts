/**
 * Writes a generator's body in place of the loop over what it gives. Where it yields stands all that follows, so that no iterator is made and the elements of
 * array literals stay in variables:
 *
 *     function* ({ tags }) { for (const tag of tags) if (tag !== "") yield [tag, 1]; }
 *
 *     for (const tag of tags) if (tag !== "") { const $v5 = (tag); ... }
 */

import type { EmitNext } from "../operators/operator.js";
import { type CodeWriter, mentions } from "./code-writer.js";
import { stepsText } from "./column-reads.js";
import { builtArguments, constantsOf, opened, outdented, type Part, resultRef, writeNames } from "./emit-inline.js";
import type { Reach } from "./field-reads.js";
import type { InlineFunction } from "./inline-function.js";
import { namesOf } from "./param-pattern.js";
import type { PipelineDraft } from "./pipeline-draft.js";
import { type RowRef, recordText, wholeText } from "./row-ref.js";
import { vectorArguments } from "./vector-arguments.js";

/** Lines of what follows, at all places where a generator yields. */
const LINES_MAX = 300;
/** Stands for what follows in the text of a body. */
const FOLLOWS = "\u0000";

/** `name`: of the function in the emitted code. `called`: arguments for it where its body cannot stand there. */
export function emitYields(
  draft: PipelineDraft,
  w: CodeWriter,
  name: string,
  closed: InlineFunction,
  args: readonly RowRef[],
  readsOf: Reach["readsOf"],
  called: () => string,
  next: EmitNext,
): void {
  const inline = closed.openNames.length > 0 ? opened(closed, args, readsOf) : closed;
  const built = builtArguments(draft, w, inline, args);
  if (built !== args)
    return emitYields(draft, w, name, inline, built, readsOf, () => built.map(wholeText).join(", "), next);
  const parts: Part[] = [];
  const given = vectorArguments(name, inline, args);
  const again = `$s = ${draft.sites.length};`;
  const result = resultRef(() => draft.fresh("v"), inline, inline.result, args, [], parts, given, []);
  const follows = w.capture(() => {
    draft.loop("", () => next(result));
    w.line(again);
  });
  const takeFrom = (rows: string) => {
    const row = draft.fresh("r");
    w.block(`for (const ${row} of ${rows})`, () => {
      for (const { name: part, path } of parts) w.line(`const ${part} = ${row}${stepsText(path)};`);
      w.paste(follows);
    });
  };
  if (!fits(inline, follows)) return takeFrom(`${name}(${called()})`);
  const constants = inline.guard || inline.captures.length > 0 ? constantsOf(draft, name, inline) : undefined;
  const body = () => {
    const label = draft.fresh("fn");
    w.block(`${label}:`, () => {
      writeNames(draft, w, inline, constants, args, given);
      writeBody(w, inline, parts, label, follows);
    });
  };
  if (!inline.guard) body();
  else w.branch(`${constants} !== undefined`, body, () => takeFrom(`${name}(${args.map(recordText).join(", ")})`));
}

function fits(inline: InlineFunction, follows: readonly string[]): boolean {
  const yields = inline.pieces.length - 1 - (inline.leaves?.size ?? 0);
  if (yields * follows.length > LINES_MAX) return false;
  // Other functions bind their names anew; what the emitted code means by its own must not be the generator's.
  const bound = [...inline.declared, ...inline.params.flatMap(namesOf), ...inline.captures];
  return !bound.some((name) => (RUNTIME_NAMES.has(name) || name in globalThis) && mentions(follows, name));
}

/** Parameters of the emitted function. A generator's own names are others: see `inlineGenerator`. */
export const RUNTIME_NAMES: ReadonlySet<string> = new Set(["t", "b", "p"]);

function writeBody(
  w: CodeWriter,
  { pieces, leaves }: InlineFunction,
  parts: readonly Part[],
  label: string,
  follows: readonly string[],
): void {
  let text = "";
  let yielded = 0;
  for (const [index, piece] of pieces.entries()) {
    text += piece;
    if (index === pieces.length - 1) break;
    if (leaves?.has(index) === true) text += `break ${label};`;
    else {
      const given = parts.map(({ name, texts }) => `const ${name} = (${texts[yielded]});`);
      const indentation = /[ \t]*$/.exec(text)?.[0] ?? "";
      text += `{ ${given.join(" ")}\n${indentation}${FOLLOWS}\n${indentation}}`;
      yielded++;
    }
  }
  for (const line of outdented(text)) {
    if (line.trim() === FOLLOWS) w.paste(follows);
    else w.line(line);
  }
}
