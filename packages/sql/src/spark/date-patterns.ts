/** Converts Spark's datetime patterns, such as `dd/MM/yyyy`, to the formats of `strftime` and `strptime`. */

import { VolleyError } from "volley";

/** The format of each field, and the regular expression of its text. `strptime` alone would accept more than Spark. */
const FIELDS: Readonly<Record<string, readonly [format: string, text: string]>> = {
  yyyy: ["%Y", "\\d{4}"],
  yy: ["%y", "\\d\\d"],
  MMMM: ["%B", "[a-z]{3,9}"],
  MMM: ["%b", "[a-z]{3}"],
  MM: ["%m", "\\d\\d"],
  M: ["%-m", "\\d\\d?"],
  dd: ["%d", "\\d\\d"],
  d: ["%-d", "\\d\\d?"],
  HH: ["%H", "\\d\\d"],
  H: ["%-H", "\\d\\d?"],
  hh: ["%I", "\\d\\d"],
  h: ["%-I", "\\d\\d?"],
  mm: ["%M", "\\d\\d"],
  ss: ["%S", "\\d\\d"],
  SSS: ["%g", ""],
  SSSSSS: ["%f", ""],
  a: ["%p", "[ap]m"],
  E: ["%a", "[a-z]{3}"],
  EEE: ["%a", "[a-z]{3}"],
  EEEE: ["%A", "[a-z]{6,9}"],
};

const OFFSETS: readonly (readonly [field: RegExp, text: string])[] = [
  [/^Z{1,3}$/, "[+-]\\d{4}"],
  [/^X$/, "Z|[+-]\\d\\d(?:\\d\\d)?"],
  [/^(XX|XXXX)$/, "Z|[+-]\\d{4}"],
  [/^(XXX|XXXXX|ZZZZZ)$/, "Z|[+-]\\d\\d:\\d\\d"],
];
const MICROSECOND_DIGITS = 6;

type Part = { readonly field: string } | { readonly text: string };

function partsOf(pattern: string): Part[] {
  return Array.from(pattern.matchAll(/([A-Za-z])\1*|'((?:''|[^'])*)'|[\s\S]/g), ([all, letter, quoted]) => {
    if (all.includes("%") || /^['[\]{}#]$/.test(all)) throw invalidPattern(pattern, all);
    if (letter !== undefined) return { field: all };
    if (quoted === undefined) return { text: all };
    return { text: quoted === "" ? "'" : quoted.replaceAll("''", "'") };
  });
}

function invalidPattern(pattern: string, part: string): VolleyError {
  return new VolleyError(
    "INVALID_ARGUMENT",
    `the datetime pattern "${pattern}" cannot have ${part}. Use ${Object.keys(FIELDS).join(" ")}, runs of Z and X, and text in single ` +
      "quotes. A pattern for parsing has each field once, and may have any run of S",
  );
}

/** Encloses a field of an offset in a format. `strftime` has no such fields, so they are replaced in its result. */
export const OFFSET_MARK = "\x01";

const isOffset = (field: string) => OFFSETS.some(([fits]) => fits.test(field));

/**
 * Returns the format of a pattern, followed by its fields of offsets.
 *
 * @throws INVALID_ARGUMENT
 */
export function printingSteps(pattern: string): string[] {
  const offsets = partsOf(pattern).flatMap((part) => ("field" in part && isOffset(part.field) ? [part.field] : []));
  return [printingFormat(pattern), ...offsets];
}

/**
 * Returns the format with which a reader of files parses a pattern.
 *
 * @throws INVALID_ARGUMENT
 */
export function strptimeFormat(pattern: string): string {
  return printingFormat(pattern).replace(new RegExp(`${OFFSET_MARK}\\w+${OFFSET_MARK}`, "g"), "%z");
}

function printingFormat(pattern: string): string {
  const formats = partsOf(pattern).map((part) => {
    if ("text" in part) return part.text;
    if (isOffset(part.field)) return `${OFFSET_MARK}${part.field}${OFFSET_MARK}`;
    const [format] = FIELDS[part.field] ?? [];
    if (format === undefined) throw invalidPattern(pattern, part.field);
    return format;
  });
  return formats.join("");
}

/**
 * Returns how to parse text: it must match `regex`, is rewritten with `rewrite` unless that is empty, and then has
 * `format`. The rewritten text has the fields between bars, with the defaults that differ from those of `strptime`.
 *
 * @throws INVALID_ARGUMENT
 */
export function parsingSteps(pattern: string): [regex: string, rewrite: string, format: string] {
  const parts = partsOf(pattern);
  const fields = parts.flatMap((part) => ("field" in part ? [part.field] : []));
  const has = (letter: string) => fields.some((field) => field.startsWith(letter));
  const letters = fields.map((field) => field.charAt(0).replace("h", "H").replace("X", "Z"));
  const repeated = fields.find((_, index) => letters.indexOf(letters[index] as string) < index);
  if (repeated !== undefined) throw invalidPattern(pattern, `${repeated} after another such field`);

  const captured: { value: string; format: string }[] = [];
  const capture = (text: string, format: string, prefix = "") => {
    captured.push({ value: `${prefix}\\${captured.length + 1}`, format });
    return `(${text})`;
  };
  const strings = parts.map((part) => {
    if ("text" in part) return part.text.replace(/[\\^$.|?*+()[\]{}]/g, "\\$&");
    const { field } = part;
    if (field.startsWith("S")) {
      const ignored = Math.max(0, field.length - MICROSECOND_DIGITS);
      return `${capture(`\\d{1,${field.length - ignored}}`, "%f")}\\d{0,${ignored}}`;
    }
    const offset = OFFSETS.find(([fits]) => fits.test(field));
    if (offset !== undefined) return capture(offset[1], "%z");
    const [format, text] = FIELDS[field] ?? [];
    if (format === undefined || text === undefined) throw invalidPattern(pattern, field);
    if (field.startsWith("E") || (field === "a" && !has("h"))) return text;
    return field === "yy" ? capture(text, "%Y", "20") : capture(text, format);
  });
  const regex = `(?i)^${strings.join("")}$`;

  // In "Hmm", `strptime` would give the hour two digits even if the text has only three.
  const isPlain = parts.every((part, index) => {
    if ("text" in part || /^(yyyy|MM+|dd|HH|mm|ss)$/.test(part.field)) return true;
    return /^[MdH]$/.test(part.field) && !("field" in (parts[index + 1] ?? {}));
  });
  if (isPlain && has("y")) return [regex, "", printingFormat(pattern)];
  if (!has("y")) captured.push({ value: "1970", format: "%Y" });
  if (has("h") && !has("a")) captured.push({ value: "AM", format: "%p" });
  return [
    regex,
    captured.map(({ value }) => `|${value}`).join(""),
    captured.map(({ format }) => `|${format}`).join(""),
  ];
}
