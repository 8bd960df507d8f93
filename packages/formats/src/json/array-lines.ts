/** Turns JSON whose values span lines into JSON Lines. */

import { VolleyError } from "volley";
import { RowsFinder } from "./rows-finder.js";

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

/** @internal */
export interface ArrayOptions {
  /** False for the start of a file, which may end anywhere. */
  readonly isWhole?: boolean;
  /** Whether nothing may follow the first array. */
  readonly isOneArray?: boolean;
  /** The keys that lead to the array of rows in each outermost value. */
  readonly rowsAt?: readonly string[] | undefined;
  /** The encoding of those keys, if it has one byte per character. */
  readonly encoding?: string | undefined;
  /** Whether the text outside the array of `rowsAt` becomes blank lines, instead of being left out. */
  readonly keepsOffsets?: boolean;
}

/**
 * Yields the text with one line for each element of an outermost array, and for each other outermost value. Bytes are
 * only replaced, so without `rowsAt`, offsets stay the same. The parser of the lines checks the rest of the syntax.
 *
 * @throws INVALID_DATA if the brackets do not match, or a key of `rowsAt` is missing
 * @internal
 */
export function* arrayLines(
  chunks: Iterable<Uint8Array>,
  path: string,
  options: ArrayOptions = {},
): Generator<Uint8Array> {
  const splitter = new ArraySplitter(path, options);
  for (const chunk of chunks) yield* splitter.rewrite(new Uint8Array(chunk));
  if (options.isWhole !== false) splitter.requireEnd();
}

/** Turns `[{"a":\n1},2]` into ` {"a": 1}\n2\n`, one chunk after another. */
class ArraySplitter {
  readonly #path: string;
  readonly #options: ArrayOptions;
  readonly #finder: RowsFinder | undefined;
  /** The open brackets, not counting the outermost array. */
  #depth = 0;
  /** The offset of the current chunk. */
  #offset = 0;
  #isInArray = false;
  #hasEnded = false;
  #isInString = false;
  #isEscaped = false;

  constructor(path: string, options: ArrayOptions) {
    this.#path = path;
    this.#options = options;
    this.#finder = options.rowsAt && new RowsFinder(options.rowsAt, options.encoding, this.#invalid.bind(this));
  }

  /** Changes the bytes in place, and yields their pieces. */
  *rewrite(bytes: Uint8Array): Generator<Uint8Array> {
    for (let at = 0; at < bytes.length;) {
      const start = this.#isInArray ? at : (this.#finder?.find(bytes, at) ?? at);
      // Without a line break in each chunk, the blanks could exceed the limit of a record.
      if (start > at && this.#options.keepsOffsets) yield bytes.subarray(at, start).fill(SPACE).fill(LF, -1);
      at = this.#rewriteValues(bytes, start);
      if (at > start) yield bytes.subarray(start, at);
    }
    this.#offset += bytes.length;
  }

  /** Returns the length of the chunk, or the index after the array of `rowsAt`. */
  #rewriteValues(bytes: Uint8Array, start: number): number {
    let at = this.#isInString ? this.#afterString(bytes, start) : start;
    while (at < bytes.length) {
      const byte = bytes[at] as number;
      if (this.#hasEnded && byte > SPACE)
        throw this.#invalid(
          `continues after its array, at byte ${this.#offset + at}. If each line is a row, pass multiLine: false. If each element is, pass multiLine: true`,
        );
      if (byte === QUOTE) {
        at = this.#afterString(bytes, at + 1);
      } else {
        bytes[at] = this.#replacementOf(byte, at);
        at++;
        if (byte === CLOSE_ARRAY && !this.#isInArray && this.#finder !== undefined) break;
      }
    }
    return at;
  }

  requireEnd(): void {
    if (this.#isInArray || this.#isInString || this.#depth > 0 || this.#finder?.isInDocument)
      throw this.#invalid("ends inside a JSON value. It is incomplete, or a bracket or a quote is missing");
  }

  /** Returns the offset after the closing quote, or the end of the chunk if the string goes on. */
  #afterString(bytes: Uint8Array, start: number): number {
    let isEscaped = this.#isEscaped;
    let at = start;
    for (; at < bytes.length && (isEscaped || bytes[at] !== QUOTE); at++)
      isEscaped = !isEscaped && bytes[at] === BACKSLASH;
    this.#isEscaped = isEscaped;
    this.#isInString = at === bytes.length;
    return this.#isInString ? at : at + 1;
  }

  #replacementOf(byte: number, at: number): number {
    switch (byte) {
      case OPEN_ARRAY:
      case OPEN_OBJECT:
        return this.#open(byte);
      case CLOSE_ARRAY:
      case CLOSE_OBJECT:
        return this.#close(byte, at);
      case COMMA:
        return this.#depth === 0 && this.#isInArray ? LF : byte;
      case LF:
      case CR:
        return this.#depth > 0 || this.#isInArray ? SPACE : byte;
      default:
        return byte;
    }
  }

  #open(bracket: number): number {
    const isOutermostArray = bracket === OPEN_ARRAY && this.#depth === 0 && !this.#isInArray;
    if (isOutermostArray) this.#isInArray = true;
    else this.#depth++;
    return isOutermostArray ? SPACE : bracket;
  }

  #close(bracket: number, at: number): number {
    if (this.#depth > 0) {
      this.#depth--;
      return bracket;
    }
    if (bracket !== CLOSE_ARRAY || !this.#isInArray)
      throw this.#invalid(`has a closing bracket without an opening one at byte ${this.#offset + at}`);
    this.#isInArray = false;
    this.#hasEnded = this.#options.isOneArray === true;
    return LF;
  }

  #invalid(problem: string): VolleyError {
    return new VolleyError("INVALID_DATA", `${this.#path} ${problem}`, { details: { path: this.#path } });
  }
}
