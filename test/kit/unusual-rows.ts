/**
 * Random batches of rows of one shape, in which one object of one row is unusual. Such batches are stored as typed
 * columns unless the encoder notices that object. The functions are also captured by tasks and run on executors.
 */
import { Prng } from "@volley/engine/lib/math/prng.js";
import { temporalKey, temporalTypeOf } from "@volley/engine/lib/values/temporal.js";

class Point {
  x: unknown;
  constructor(x: unknown) {
    this.x = x;
  }
}
class Path extends Array<unknown> {}
export const ROW_CLASSES: readonly Function[] = [Point, Path];

type Make = () => unknown;
/** Changes `target`. `other` is an object of the same row, possibly the row or the target itself. */
type Change = (target: object, other: object) => unknown;

const define = (target: object, key: PropertyKey, value: unknown, enumerable: boolean) =>
  Object.defineProperty(target, key, { value, enumerable, writable: true, configurable: true });
const isContainer = (value: object) => Array.isArray(value) || value.constructor === Object || value instanceof Point;
const setFirst = (target: object, value: unknown) =>
  isContainer(target) && define(target, Object.keys(target)[0] ?? "a", value, true);

/** Changes after which a row must still come back as it was. */
const PRESERVED: readonly Change[] = [
  (target) => define(target, "unit", "kg", true),
  (target) => define(target, "unit", undefined, true),
  (target) => define(target, "cents", 5, false),
  (target) => define(target, "\ud800", 1, true),
  (target) => define(target, "", 1, true),
  (target) => define(target, "__proto__", 1, true),
  (target, other) => define(target, "link", other, true),
  (target, other) => define(target, "link", other, false),
  (target) => Object.defineProperty(target, "total", { get: () => 3, enumerable: true }),
  (target) => !ArrayBuffer.isView(target) && !Array.isArray(target) && define(target, 90, 1, false),
  (target) => isContainer(target) && Object.setPrototypeOf(target, null),
  (target) => Array.isArray(target) && Object.setPrototypeOf(target, Path.prototype),
  (target) => isContainer(target) && Reflect.deleteProperty(target, Object.keys(target)[0] ?? ""),
  (target) => Array.isArray(target) && Reflect.deleteProperty(target, 0) && define(target, "unit", 1, true),
  (target) => {
    const [key, value] = Object.entries(target)[0] ?? [];
    if (key !== undefined && isContainer(target) && Reflect.deleteProperty(target, key))
      define(target, key, value, true);
  },
  (target) => setFirst(target, -0),
  (target) => setFirst(target, "a\udc00"),
  (target, other) => setFirst(target, other),
];

/** Changes after which a row must be rejected, with the name that the error must contain. */
const REJECTED: readonly (readonly [Change, string])[] = [
  [(target) => define(target, Symbol("tag"), 1, true), "Symbol(tag)"],
  [(target) => define(target, Symbol.for("tag"), 1, false), "Symbol(tag)"],
  [(target) => define(target, "check", Math.abs, false), ".check"],
  [(target) => Object.defineProperty(target, "lazy", { get: () => Math.abs }), "lazy"],
];

/** `objects` collects every object that the returned function creates. */
function randomShape(random: Prng, depth: number, objects: object[]): Make {
  const child = () => randomShape(random, depth + 1, objects);
  const int = () => random.nextInt(100);
  const list = (length: number, item: Make) => Array.from({ length }, item);
  const leaves: Make[] = [
    () => new Date(int()),
    () => new Float64Array(3).fill(int()),
    () => new Int16Array(80).fill(int()),
    () => Buffer.from([int()]),
    () => new ArrayBuffer(2),
    () => new DataView(new ArrayBuffer(2)),
    () => /a+/g,
    () => Object(`s${int()}`),
    () => Object(int()),
    () => new URL("https://example.org/"),
    () => define(new RangeError("no", { cause: int() }), "stack", "at nowhere", false),
    () => [int(), int() / 4],
    () => list(random.nextInt(12), int),
    () => list(70, () => int() / 4),
  ];
  const containers: ((a: Make, b: Make) => Make)[] = [
    (a, b) => () => [a(), b()],
    (a, b) => () => ({ b: a(), a: b() }),
    (a, b) => () => (random.nextInt(2) === 0 ? { a: a(), b: b() } : { b: b() }),
    (a) => () => new Point(a()),
    (a) => () => list(random.nextInt(4), a),
    (a) => () => new Map([["k", a()]]),
    (a) => () => new Set([a()]),
  ];
  const kind = random.nextInt(depth === 0 ? 6 : 9);
  if (kind >= 6) return [int, () => `s${int()}`, () => (int() < 50 ? null : int() / 4)][kind - 6] as Make;
  const make = kind < 4 && depth < 3 ? pick(random, containers)(child(), child()) : pick(random, leaves);
  return () => {
    const made = make() as object;
    objects.push(made);
    return made;
  };
}

function pick<T>(random: Prng, choices: readonly T[]): T {
  return choices[random.nextInt(choices.length)] as T;
}

function batch(random: Prng, count: number, change: Change): unknown[] {
  const objects: object[] = [];
  const make = randomShape(random, 0, objects);
  const unusual = random.nextInt(count);
  return Array.from({ length: count }, (_, index) => {
    objects.length = 0;
    const row = make();
    if (index === unusual) change(pick(random, objects), pick(random, objects));
    return row;
  });
}

/** Rows that must survive every boundary. */
export function unusualRows(seed: number, count: number): unknown[] {
  const random = new Prng(seed);
  return batch(random, count, pick(random, PRESERVED));
}

/** Rows that must be rejected, and what the error must name. */
export function rejectedRows(seed: number, count: number): { rows: unknown[]; name: string } {
  const random = new Prng(seed);
  const [change, name] = pick(random, REJECTED);
  return { rows: batch(random, count, change), name };
}

/** The oracle: a string that is equal for two values exactly if one is a faithful copy of the other. */
export function fingerprint(value: unknown, seen = new Map<object, number>()): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0" : String(value);
  if (seen.has(value)) return `#${seen.get(value)}`;
  seen.set(value, seen.size);
  const properties = Reflect.ownKeys(value).map((key) => {
    const mark = Object.prototype.propertyIsEnumerable.call(value, key) ? ":" : " hidden:";
    return `${fingerprint(key)}${mark}${fingerprint(Reflect.get(value, key), seen)}`;
  });
  const className = (Object.getPrototypeOf(value) as object | null)?.constructor.name;
  return `${className}(${fingerprintOfContents(value, seen)}){${properties.join()}}`;
}

function fingerprintOfContents(value: object, seen: Map<object, number>): string {
  if (value instanceof Map || value instanceof Set) return fingerprint([...value], seen);
  if (value instanceof Date || value instanceof Number) return String(Number(value));
  if (value instanceof RegExp || value instanceof URL) return String(value);
  if (temporalTypeOf(value) !== undefined) return temporalKey(value);
  if (value instanceof ArrayBuffer || value instanceof DataView) return String(value.byteLength);
  return Array.isArray(value) ? "array" : "";
}
