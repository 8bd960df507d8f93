/** Explains why DuckDB cannot infer the columns of a CSV file. Its own message names no line. */

import { VolleyError } from "volley";
import { type InputFile, separatorHint, showValue } from "volley/extend";
import { type Quoting, recordsOf } from "../task/csv-scanner.js";
import { linesOf } from "../task/text-file.js";

const SKIP = 'pass a zod schema and badRecords: "skip"';

/** Stands for the quotes of a field. No dialect has this character. */
export const QUOTED = "\0";

/** Splits a sample into fields. A quoted field begins with `QUOTED`, and has it in place of each separator. */
export function sampleRecords(sample: Uint8Array, quoting: Quoting) {
  const { sep, quote } = quoting;
  const [q, e, s] = [quote, quoting.escape, sep].map((text) => text.replace(/\W/g, "\\$&"));
  const inside = e === "" || e === q ? `[^${q}]*(?:${q}${q}[^${q}]*)*` : `[^${q}${e}]*(?:${e}[^][^${q}${e}]*)*`;
  const quoted = new RegExp(`(?<=^\ufeff?|${s}) *${q}(${inside})${q} *(?=$|${s})`, "g");
  const unquoted = (_: string, text: string) => QUOTED + text.replaceAll(sep, QUOTED);
  return [...recordsOf(linesOf([sample]), quoting)]
    .filter(({ text }) => text !== "")
    .map((record) => ({
      ...record,
      fields: (quote === "" ? record.text : record.text.replace(quoted, unquoted)).split(sep),
    }));
}

/** @throws FILE_DAMAGED for the first record with a stray quote, or with another number of fields than the first one */
export function requireRegularRecords(sample: Uint8Array, { path }: InputFile, quoting: Quoting): void {
  const { sep, quote } = quoting;
  const records = sampleRecords(sample, quoting);
  const damaged = ({ line, text }: { line: number; text: string }, problem: string) =>
    new VolleyError("FILE_DAMAGED", `${path}, line ${line}: ${showValue(text.split("\n")[0])} ${problem}`, {
      details: { path },
    });
  const [first, second] = records;
  if (first === undefined) return;
  for (const record of records) {
    if (quote !== "" && record.fields.some((field) => field.trimStart().startsWith(quote)))
      throw damaged(
        record,
        `has a quote that is not closed at the end of its field. To read quotes as text, pass quote: "". ` +
          `If a backslash precedes the quotes inside fields, pass escape: "\\\\"${separatorHint(first.text, sep)}`,
      );
    const found = record.fields.length;
    const expected = first.fields.length;
    if (found === expected) continue;
    const counts = `has ${found} fields, but line ${first.line} has ${expected}.`;
    const hint = separatorHint(first.text, sep);
    if (hint !== "") throw damaged(record, `${counts} ${hint.trim()} Numbers with decimal commas are read as text.`);
    const title = `If line ${first.line} is a title, remove it, or ${SKIP} with header: false`;
    const ragged = `Quote the fields that contain ${JSON.stringify(sep)}, such as numbers with decimal commas, or ${SKIP}`;
    throw damaged(record, `${counts} ${ragged}${record === second && found > expected ? `. ${title}` : ""}`);
  }
}
