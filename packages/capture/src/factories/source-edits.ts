/** Replacements in a text, by position. */

import MagicString from "magic-string";

export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Applies edits that do not overlap, in any order; at one position insertions keep the order in which they were given. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  if (edits.length === 0) return text;
  const sorted = [...edits].sort((a, b) => a.start - b.start || a.end - b.end);
  const source = new MagicString(text);
  let editedUntil = 0;
  for (const { start, end, text: replacement } of sorted) {
    if (start < editedUntil) continue; // inside a range that was already replaced
    if (start === end) source.appendLeft(start, replacement);
    else source.update(start, end, replacement);
    editedUntil = end;
  }
  return source.toString();
}

/** Replaces text with spaces but keeps its line breaks, so that the code after it keeps its position. */
export function blankOf(text: string): string {
  return text.replace(/[^\n\r\u2028\u2029]/g, " ");
}
