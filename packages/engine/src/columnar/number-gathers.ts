/**
 * Loops that copy the numbers of users' arrays into typed columns.
 *
 * Where `row[j]` has once met an array that holds anything but numbers, V8 turns each array that comes there into such a one: twenty times the time, in all later
 * jobs. `row.at(j)` is safe from that, and takes five times as long. So the loops that all share say `at`, and a stage program that has written many numbers and
 * nothing else gets loops of its own.
 */

import { tupleCheck } from "./gather.js";

/** False where something is no number. */
type Loop = (rows: readonly unknown[], count: number, columns: readonly Float64Array[]) => boolean;

/** The text that reads an element of `row`. */
type Read = (index: string) => string;

/** About as many are copied in the time that V8 takes to optimize a new loop. */
export const SHARED_NUMBERS_MAX = 500_000;
/** In place of a width. */
const LISTS = 0;

const sharedLoops = new Map<number, Loop>();
let loopCount = 0;

export class NumberGathers {
  /** By width and by what the numbers are: an array of integers is changed too, where fractions have been read. */
  readonly #loops = new Map<string, Loop>();
  #sharedLeft = SHARED_NUMBERS_MAX;

  /** The items of lists, `total` of them; undefined when not all are numbers. Rows that are no lists have none. */
  items(rows: readonly unknown[], count: number, total: number): Float64Array | undefined {
    const first = rows.find((row): row is unknown[] => Array.isArray(row) && row.length > 0);
    return first && this.#gather(rows, count, first, LISTS, total)?.[0];
  }

  /** A column for each place of tuples; undefined when not all rows are `width` numbers. */
  tuples(rows: readonly unknown[], count: number, width: number): Float64Array[] | undefined {
    return this.#gather(rows, count, rows[0] as readonly unknown[], width, count);
  }

  #gather(rows: readonly unknown[], count: number, first: readonly unknown[], width: number, length: number) {
    if (!first.every((value) => typeof value === "number")) return undefined;
    const columns = Array.from({ length: width === LISTS ? 1 : width }, () => new Float64Array(length));
    const loop = this.#sharedLeft > 0 ? sharedLoop(width) : this.#ownLoop(width, first.every(Number.isInteger));
    const areNumbers = loop(rows, count, columns);
    this.#sharedLeft = areNumbers ? this.#sharedLeft - length * columns.length : Number.POSITIVE_INFINITY;
    return areNumbers ? columns : undefined;
  }

  #ownLoop(width: number, areIntegers: boolean): Loop {
    const key = `${width} ${areIntegers}`;
    const loop = this.#loops.get(key) ?? generate(width, (index) => `row[${index}]`);
    this.#loops.set(key, loop);
    return loop;
  }
}

function sharedLoop(width: number): Loop {
  const loop = sharedLoops.get(width) ?? generate(width, (index) => `row.at(${index})`);
  sharedLoops.set(width, loop);
  return loop;
}

/** Each has a name of its own: V8 lets functions of one text share what it has learned. */
function generate(width: number, read: Read): Loop {
  const body = width === LISTS ? listsText(read) : tuplesText(width, read);
  const source = `return function gatherNumbers${loopCount++}(rows, count, columns) { ${body} return true; }`;
  return (new Function("isArray", source) as (isArray: unknown) => Loop)(Array.isArray);
}

function listsText(read: Read): string {
  const copy = copyText(read("j++"), "items[at++]");
  return `const items = columns[0];
    for (let i = 0, at = 0; i < count; i++) {
      const row = rows[i];
      if (!isArray(row)) continue;
      const length = row.length;
      let j = 0;
      while (j + 3 < length) { ${copy.repeat(4)} }
      while (j < length) ${copy}
    }`;
}

function tuplesText(width: number, read: Read): string {
  const places = Array.from({ length: width }, (_, place) => String(place));
  return `${places.map((place) => `const c${place} = columns[${place}];`).join(" ")}
    for (let i = 0; i < count; i++) {
      const row = rows[i];
      ${tupleCheck(width, "false")}
      ${places.map((place) => copyText(read(place), `c${place}[i]`)).join("\n")}
    }`;
}

function copyText(from: string, to: string): string {
  return `{ const value = ${from}; if (typeof value !== "number") return false; ${to} = value; }`;
}
