/**
 * A Date that Volley has read keeps its digits below the millisecond. Only a value that has such digits is an instance of
 * the subclass, and it answers as any other Date does, except that `toTemporalInstant` is exact. A setter drops the digits.
 */

import { DATE_PROTOTYPE } from "./fake-dates.js";

export const NANOSECONDS_PER_MS = 1_000_000;

/** A thread may load several bundles, each with its own copy of the class, so instances are recognized by this key. */
const DIGITS = Symbol.for("volley.nanosecondsOfDate");

const RealDate = DATE_PROTOTYPE.constructor as DateConstructor;

class ExactDate extends RealDate {
  #nanoseconds: number;

  constructor(time: number, nanoseconds: number) {
    super(time);
    this.#nanoseconds = nanoseconds;
  }

  get [DIGITS](): number {
    return #nanoseconds in this ? this.#nanoseconds : 0;
  }

  override toTemporalInstant(): Temporal.Instant {
    return super.toTemporalInstant().add({ nanoseconds: this[DIGITS] });
  }

  static {
    // Libraries recognize and clone a Date by its constructor.
    Object.defineProperty(ExactDate.prototype, "constructor", { value: RealDate });
    for (const name of Object.getOwnPropertyNames(DATE_PROTOTYPE).filter((key) => key.startsWith("set"))) {
      const set = Reflect.get(DATE_PROTOTYPE, name) as (...parts: number[]) => number;
      function value(this: ExactDate, ...parts: number[]): number {
        if (#nanoseconds in this) this.#nanoseconds = 0;
        return set.apply(this, parts);
      }
      Object.defineProperty(ExactDate.prototype, name, { value, writable: true, configurable: true });
    }
  }
}

/** Returns the Date that is `nanoseconds`, from 0 to 999,999, after the millisecond `time`. */
export function exactDate(time: number, nanoseconds: number): Date {
  return nanoseconds === 0 || !(Math.abs(time) < 8.64e15) ? new Date(time) : new ExactDate(time, nanoseconds);
}

/** Returns the nanoseconds after a Date's millisecond, from 0 to 999,999. */
export function nanosecondsOf(date: Date): number {
  return (date as ExactDate)[DIGITS] ?? 0;
}

/** Whether this is the prototype of ordinary Dates or of exact ones, and not that of a user's subclass. */
export function isDatePrototype(prototype: object | null): boolean {
  return prototype === DATE_PROTOTYPE || (prototype !== null && Object.hasOwn(prototype, DIGITS));
}

/** Like `new Date(date)`, but keeps all digits. */
export function copyOfDate(date: Date): Date {
  return exactDate(date.getTime(), nanosecondsOf(date));
}

/** Like `toISOString`, but with six or nine digits after the seconds if the Date has them. */
export function exactIsoText(date: Date): string {
  const nanoseconds = nanosecondsOf(date);
  if (nanoseconds === 0) return date.toISOString();
  return `${date.toISOString().slice(0, -1)}${String(nanoseconds).padStart(6, "0").replace(/000$/, "")}Z`;
}
