/** Identifies, compares and converts the values of `Temporal`. */

/** The order is part of the block format, and is also how keys of different types are sorted. */
export const TEMPORAL_TYPES = [
  "Instant",
  "ZonedDateTime",
  "PlainDate",
  "PlainDateTime",
  "PlainTime",
  "PlainYearMonth",
  "PlainMonthDay",
  "Duration",
] as const;

/** The name of a class of `Temporal`. */
export type TemporalType = (typeof TEMPORAL_TYPES)[number];

export const DURATION_UNITS =
  "years months weeks days hours minutes seconds milliseconds microseconds nanoseconds".split(" ");

interface TemporalClass {
  new (...parts: unknown[]): object;
  readonly prototype: object;
  from(text: string): object;
  compare?(a: object, b: object, options?: { readonly relativeTo: string }): number;
}

/** The global is read at each use, because a program may replace it with a polyfill, and fake timers replace it too. */
function classOf(type: TemporalType): TemporalClass {
  return Temporal[type] as unknown as TemporalClass;
}

/** Returns the name of a value's class in `Temporal`, or undefined for any other object and for instances of subclasses. */
export function temporalTypeOf(value: object): TemporalType | undefined {
  const prototype: unknown = Object.getPrototypeOf(value);
  // A lookup by a variable name is slow, and these two are the common ones.
  const classes = Temporal;
  if (prototype === classes.Instant.prototype) return "Instant";
  return prototype === classes.PlainDate.prototype
    ? "PlainDate"
    : TEMPORAL_TYPES.find((type) => classes[type].prototype === prototype);
}

/** Returns a text that is the same for equal values of one type, and from which `temporalFrom` restores the value. */
export function temporalText(value: object, type: TemporalType): string {
  const fields = value as Readonly<Record<string, unknown>>;
  // ISO 8601 text balances the units of a duration below a second, and rounds the offset of a time zone to minutes.
  if (type === "Duration") return DURATION_UNITS.map((unit) => fields[unit]).join(" ");
  if (type === "ZonedDateTime") return `${fields["epochNanoseconds"]} ${fields["timeZoneId"]} ${fields["calendarId"]}`;
  return String(value);
}

/** The inverse of `temporalText`. */
export function temporalFrom(type: TemporalType, text: string): object {
  const Class = classOf(type);
  if (type === "Duration") return new Class(...text.split(" ").map(Number));
  if (type !== "ZonedDateTime") return Class.from(text);
  const [nanoseconds = "", timeZone, calendar] = text.split(" ");
  return new Class(BigInt(nanoseconds), timeZone, calendar);
}

/** Months and years have no fixed length, so durations are compared as if they began on this day. */
const DURATION_OPTIONS = { relativeTo: "2000-01-01" };

/**
 * Orders values by type and then by the type's own `compare`. It returns 0 only for equal values, so the text decides
 * between one instant in two time zones, and between 60 minutes and an hour.
 */
export function compareTemporals(a: object, b: object): number {
  const type = temporalTypeOf(a) as TemporalType;
  const otherType = temporalTypeOf(b) as TemporalType;
  if (type !== otherType) return TEMPORAL_TYPES.indexOf(type) - TEMPORAL_TYPES.indexOf(otherType);
  // Reading this getter is several times as fast as `compare`, and nearly always decides.
  const difference =
    type === "Instant" ? (a as Temporal.Instant).epochMilliseconds - (b as Temporal.Instant).epochMilliseconds : 0;
  if (difference !== 0) return Math.sign(difference);
  const order = classOf(type).compare?.(a, b, type === "Duration" ? DURATION_OPTIONS : undefined) ?? 0;
  if (order !== 0) return order;
  const text = temporalText(a, type);
  const otherText = temporalText(b, type);
  if (text === otherText) return 0;
  return text < otherText ? -1 : 1;
}

/** Like `temporalText`, for a value that is known to be of some type of `Temporal`, whose name the text includes. */
export function temporalKey(value: object): string {
  const type = temporalTypeOf(value) as TemporalType;
  return `${type} ${temporalText(value, type)}`;
}
