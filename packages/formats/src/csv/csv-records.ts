/** Splits CSV text into fields as DuckDB's reader does, for headers, samples and bad records. */

/** @internal */
export interface Quoting {
  readonly sep: string;
  /** Empty if fields are never quoted, as in JSON Lines. */
  readonly quote: string;
  readonly escape: string;
}

/** @internal */
export interface CsvRecord {
  /** The number of its first line, from 1. */
  readonly line: number;
  /** Its index in the text. */
  readonly start: number;
  /** The record without its line end. It is empty for a blank line. */
  readonly text: string;
  readonly fields: readonly string[];
  /** The positions of the fields that are in quotes. */
  readonly quoted: readonly number[];
  /** Whether a field begins with a quote that is not closed at its end. */
  readonly hasStrayQuote: boolean;
}

const NONE: readonly number[] = [];

/** @internal */
export function* csvRecords(text: string, quoting: Quoting): Generator<CsvRecord> {
  const { sep, quote } = quoting;
  const [q, e, s] = [quote, quoting.escape, sep].map((part) => part.replace(/\W/g, "\\$&"));
  const inside = e === "" || e === q ? `[^${q}]*(?:${q}${q}[^${q}]*)*` : `[^${q}${e}]*(?:${e}[^][^${q}${e}]*)*`;
  const field = new RegExp(`(?: *${q}(${inside})${q} *|([^\\r\\n]*?))(?:(${s})|(?=[\\r\\n]|$))`, "y");
  const escaped = new RegExp(`${e || q}([^])`, "g");
  const restOfLine = /[^\r\n]*/y;
  let line = 1;
  let start = 0;
  while (start < text.length) {
    restOfLine.lastIndex = start;
    let record = restOfLine.exec(text)?.[0] ?? "";
    if (quote === "" || !record.includes(quote))
      yield { line, start, text: record, fields: record.split(sep), quoted: NONE, hasStrayQuote: false };
    else {
      const fields: string[] = [];
      const quoted: number[] = [];
      let hasStrayQuote = false;
      field.lastIndex = start;
      for (let isLast = false; !isLast;) {
        const [, inQuotes, bare = "", separator] = field.exec(text) ?? [];
        if (inQuotes !== undefined) quoted.push(fields.length);
        hasStrayQuote ||= bare.trimStart().startsWith(quote);
        fields.push(inQuotes?.replace(escaped, "$1") ?? bare);
        isLast = separator === undefined;
      }
      record = text.slice(start, field.lastIndex);
      yield { line, start, text: record, fields, quoted, hasStrayQuote };
      line += record.split("\n").length - 1;
    }
    start += record.length;
    start += text.startsWith("\r\n", start) ? 2 : 1;
    line++;
  }
}

/** Whether a record has this many fields. A separator may follow the last one. @internal */
export function hasFieldCount({ fields, quoted }: CsvRecord, count: number): boolean {
  return fields.length === count || (fields.length === count + 1 && fields[count] === "" && !quoted.includes(count));
}

/** Whether a record has nothing but spaces. In a file of several columns, it is no row. @internal */
export function isBlankLine({ text, fields }: CsvRecord): boolean {
  return fields.length === 1 && /^ *$/.test(text);
}
