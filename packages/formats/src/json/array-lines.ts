/** Turns JSON whose values span lines into JSON Lines. */

import { VolleyError } from "volley";

const LF = 10;
const CR = 13;
const SPACE = 32;
const QUOTE = 34;
const COMMA = 44;
const BACKSLASH = 92;
const OPEN_ARRAY = 91;
const CLOSE_ARRAY = 93;
const OPEN_OBJECT = 123;
const CLOSE_OBJECT = 125;

export const MULTI_LINE_ADVICE = "To read the elements of an array, or values that span lines, pass multiLine: true";

/**
 * Yields the text with one line for each element of an outermost array, and for each other outermost value. Bytes are
 * only replaced, so offsets stay the same. The parser of the lines checks the rest of the syntax.
 *
 * `isWhole` is false for the start of a file, which may end anywhere. With `isOneArray`, nothing may follow the first array.
 *
 * @throws INVALID_DATA if the brackets do not match
 * @internal
 */
export function* arrayLines(
  chunks: Iterable<Uint8Array>,
  path: string,
  { isWhole = true, isOneArray = false } = {},
): Generator<Uint8Array> {
  const invalid = (problem: string) => new VolleyError("INVALID_DATA", `${path} ${problem}`, { details: { path } });
  let depth = 0;
  let offset = 0;
  let isInArray = false;
  let hasEnded = false;
  let isInString = false;
  let isEscaped = false;
  for (const chunk of chunks) {
    const bytes = new Uint8Array(chunk);
    for (let at = 0; at < bytes.length; at++) {
      const byte = bytes[at];
      if (hasEnded && (byte as number) > SPACE)
        throw invalid(
          `continues after its array, at byte ${offset + at}. If each line is a row, pass multiLine: false. If each element is, pass multiLine: true`,
        );
      if (isInString) {
        isInString = isEscaped || byte !== QUOTE;
        isEscaped = !isEscaped && byte === BACKSLASH;
      } else if (byte === QUOTE) isInString = true;
      else if (byte === OPEN_ARRAY && depth === 0 && !isInArray) {
        isInArray = true;
        bytes[at] = SPACE;
      } else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) depth++;
      else if (byte === CLOSE_ARRAY && depth === 0 && isInArray) {
        isInArray = false;
        hasEnded = isOneArray;
        bytes[at] = LF;
      } else if (byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) {
        if (depth === 0) throw invalid(`has a closing bracket without an opening one at byte ${offset + at}`);
        depth--;
      } else if (byte === COMMA && depth === 0 && isInArray) bytes[at] = LF;
      else if ((byte === LF || byte === CR) && (depth > 0 || isInArray)) bytes[at] = SPACE;
    }
    offset += bytes.length;
    yield bytes;
  }
  if (isWhole && (isInArray || isInString || depth > 0))
    throw invalid("ends inside a JSON value. It is incomplete, or a bracket or a quote is missing");
}
