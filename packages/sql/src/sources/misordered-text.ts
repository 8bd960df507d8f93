/** Notices an inferred column that stays text, although it has amounts or dates that sort in another order. */

import { dateFormatsOf, valueParser } from "volley/formats";
import { showValue } from "volley/internal";

/** A number with a unit, such as 12% or 3 kg, or with one of several currencies. */
const QUANTITY = /^\p{Sc}? ?(-?\d+(?:[.,]\d+)?) ?(?:[%\p{Sc}]| [\p{L}\u00b0]{1,3})?$/u;
/** The accounting format of a spreadsheet shows zero as a hyphen beside the currency. */
const PLACEHOLDER = /^(#.*|n\/?a|null|none|nan|-?inf|\\N|[?.]|[\s\p{Sc}]*-[\s\p{Sc}]*)$/iu;
const AMOUNT_PARSERS = ([".", ","] as const).map((decimal) => valueParser({ decimal, currency: null }));

/** Says why a column is text, if the order of that text is seen to be another than that of its values. */
export function misorderedText(values: readonly string[]): string | undefined {
  const placeholder = values.find((value) => PLACEHOLDER.test(value));
  const strings = values.filter((value) => !PLACEHOLDER.test(value));
  const ifMissing = `If it is a missing value, pass nullValue: ${showValue(placeholder)}`;
  // Without a placeholder or a unit, these are versions or lists.
  const example = placeholder ?? strings.find((text) => !/^[\d.,-]*$/.test(text));
  const amounts = example === undefined ? undefined : misordered(strings, amountOf);
  if (amounts !== undefined)
    return `${showValue(example)} is not a number, and ${amounts}. ${placeholder === undefined ? "Extract the number, and cast it" : ifMissing}`;
  const dates = misordered(strings, dayReader());
  if (dates === undefined) return undefined;
  return placeholder === undefined
    ? `its dates have no common format, and ${dates}. Convert them with tryToDate for each format, and coalesce`
    : `${showValue(placeholder)} is not a date, and ${dates}. ${ifMissing}`;
}

/** Names two strings that sort otherwise than their values. Returns undefined if there are none, or if a text has no value. */
function misordered<T>(strings: readonly string[], read: (text: string) => T | undefined): string | undefined {
  const pairs: [text: string, value: T][] = [];
  for (const text of strings) {
    const value = read(text);
    if (value === undefined) return undefined;
    pairs.push([text, value]);
  }
  pairs.sort(([a], [b]) => (a < b ? -1 : 1));
  const at = pairs.findIndex(([, value], index) => index > 0 && value < (pairs[index - 1]?.[1] as T));
  return at < 0 ? undefined : `as text ${showValue(pairs[at]?.[0])} is greater than ${showValue(pairs[at - 1]?.[0])}`;
}

function amountOf(text: string): number | undefined {
  const quantity = QUANTITY.exec(text)?.[1]?.replace(",", ".");
  // Phone numbers have spaces and brackets too.
  if (quantity === undefined && !/[.,\p{Sc}]/u.test(text)) return undefined;
  const plain = quantity ?? AMOUNT_PARSERS.map((parse) => parse(text)).find((number) => number !== undefined);
  return plain === undefined ? undefined : Number(plain);
}

/** Returns a function that gives the ISO text of a date's day, in the first format that fits of those that it has met. */
function dayReader(): (text: string) => string | undefined {
  const parsers: ReturnType<typeof valueParser>[] = [];
  return (text) => {
    const day = text.replace(/\s\d\d?:\d\d.{0,12}$/, "");
    const read = () => parsers.map((parse) => parse(day)).find((iso) => iso !== undefined);
    if (read() === undefined) parsers.unshift(...dateFormatsOf(day).map(valueParser));
    return read();
  };
}
