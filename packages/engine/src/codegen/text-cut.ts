/** Pieces of a function's text, by the places of its syntax tree. */

import type { ParsedFunction } from "../closure/parse-function.js";
import type { AnyNode } from "../closure/syntax.js";
import { applyEdits, type Edit } from "../closure/text-edit.js";

/** The text between two places of the tree; the body's own, or an edited one. */
export type Cut = (from: number, to: number) => string;

/** The text with changes, which are in the offsets of the tree. */
export function editedCut(parsed: ParsedFunction, edits: readonly Edit[]): Cut {
  return (from, to) => {
    const inside = edits.filter(({ start, end }) => start >= from && end <= to && start < to);
    const moved = inside.map(({ start, end, text }) => ({
      start: start - from,
      end: end - from,
      // Minifiers leave no space between a word and what is none: `const{a}=row`, `return"x"===a`.
      text: start > from && isInWord(parsed.text[start - parsed.base - 1]) && isInWord(text[0]) ? ` ${text}` : text,
    }));
    return applyEdits(parsed.text.slice(from - parsed.base, to - parsed.base), moved);
  };
}

/** The text with other texts in place of some parts, where the whole of one is asked for. They are in the order of the text; one inside of another is left to that. */
export function replacing<P extends Pick<AnyNode, "start" | "end">>(
  cut: Cut,
  parts: readonly P[],
  textOf: (part: P) => string,
): Cut {
  return (from, to) => {
    let [text, at] = ["", from];
    for (const part of parts) {
      if (part.start < at || part.end > to) continue;
      text += cut(at, part.start) + textOf(part);
      at = part.end;
    }
    return text + cut(at, to);
  };
}

function isInWord(character: string | undefined): boolean {
  return character !== undefined && /[\p{ID_Continue}$]/u.test(character);
}
