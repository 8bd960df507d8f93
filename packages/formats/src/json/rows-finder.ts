/** Follows the keys of the option `rowsAt` through JSON documents of any size. Outside the rows, it checks only that brackets close. */

import { showValue, singleByteDecoder } from "volley/internal";

const SPACE = 32;
const QUOTE = 34;
const COLON = 58;
const BACKSLASH = 92;
const OPEN_ARRAY = 91;
const CLOSE_ARRAY = 93;
const OPEN_OBJECT = 123;
const CLOSE_OBJECT = 125;

/** A string is kept until it is known whether it is a key. A longer one is taken for none of the wanted keys. */
const KEY_BYTES_MAX = 1 << 14;
const LISTED_KEYS_MAX = 10;

export class RowsFinder {
  readonly #keys: readonly string[];
  readonly #decode: (bytes: Uint8Array) => string;
  readonly #invalid: (problem: string) => Error;
  /** The open brackets. */
  #depth = 0;
  /** The number of keys that lead to the object that is being searched. Its own keys are at the next depth. */
  #matched = 0;
  /** Some keys of that object, for an error. */
  #seen: string[] = [];
  #lastString: number[] = [];
  #isInString = false;
  #isEscaped = false;
  /** Whether the next value is that of a wanted key. */
  #isWanted = false;
  /** Whether the current document has had its rows. */
  #hasRows = false;

  /** `encoding` is a single-byte one, or undefined for UTF-8. */
  constructor(keys: readonly string[], encoding: string | undefined, invalid: (problem: string) => Error) {
    this.#keys = keys;
    this.#decode = (encoding && singleByteDecoder(encoding)) || ((bytes) => Buffer.from(bytes).toString());
    this.#invalid = invalid;
  }

  get isInDocument(): boolean {
    return this.#depth > 0;
  }

  /** Returns the index of the bracket that opens the rows, or else the length. After the rows, go on behind their closing bracket. */
  find(bytes: Uint8Array, start: number): number {
    for (let at = start; at < bytes.length; at++) {
      const byte = bytes[at] as number;
      if (this.#isInString) this.#readString(byte);
      else if (byte > SPACE && this.#opensRows(byte)) return at;
    }
    return bytes.length;
  }

  #readString(byte: number): void {
    this.#isInString = this.#isEscaped || byte !== QUOTE;
    this.#isEscaped = !this.#isEscaped && byte === BACKSLASH;
    if (this.#depth === this.#matched + 1 && this.#lastString.length < KEY_BYTES_MAX) this.#lastString.push(byte);
  }

  #opensRows(byte: number): boolean {
    if (this.#depth === 0 && byte !== OPEN_OBJECT) throw this.#lacksKey("It has a value that is not an object");
    if (this.#isWanted) return this.#enterWanted(byte);
    if (byte === QUOTE) {
      this.#isInString = true;
      this.#lastString = [byte];
    } else if (byte === COLON && this.#depth === this.#matched + 1) this.#readKey();
    else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) this.#depth++;
    else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) this.#close();
    return false;
  }

  #readKey(): void {
    const key = parseKey(this.#decode(Uint8Array.from(this.#lastString)));
    if (this.#seen.length < LISTED_KEYS_MAX) this.#seen.push(key);
    this.#isWanted = key === this.#keys[this.#matched];
    if (this.#isWanted && this.#hasRows) throw this.#invalid(`has the key ${showValue(key)} of rowsAt twice`);
  }

  /** Returns whether the value is the array of rows, and not an object on the way there. */
  #enterWanted(byte: number): boolean {
    const isLast = this.#matched === this.#keys.length - 1;
    if (byte !== (isLast ? OPEN_ARRAY : OPEN_OBJECT)) {
      const key = showValue(this.#keys[this.#matched]);
      throw this.#invalid(`has no ${isLast ? "array" : "object"} under the key ${key} of rowsAt`);
    }
    this.#isWanted = false;
    this.#hasRows = isLast;
    this.#seen = [];
    if (isLast) return true;
    this.#matched++;
    this.#depth++;
    return false;
  }

  #close(): void {
    this.#depth--;
    if (this.#depth > this.#matched) return;
    if (!this.#hasRows) throw this.#lacksKey(`The keys there begin with ${JSON.stringify(this.#seen)}`);
    this.#matched = Math.max(0, this.#matched - 1);
    this.#hasRows = this.#depth > 0;
    this.#seen = [];
  }

  #lacksKey(detail: string): Error {
    return this.#invalid(`lacks the key ${showValue(this.#keys[this.#matched])} of rowsAt. ${detail}`);
  }
}

function parseKey(quoted: string): string {
  try {
    return JSON.parse(quoted);
  } catch {
    // A key that is malformed or was cut off is not a wanted one.
    return quoted.slice(0, 100);
  }
}
