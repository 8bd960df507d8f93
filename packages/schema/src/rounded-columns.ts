/** A reader reports each column whose values lose digits in JavaScript, and a writer refuses to store them in place of the exact ones. */

import { type RoundingReport, warnOnce } from "volley/internal";

/** The column that is being read. */
export interface ReadColumn {
  readonly name: string;
  /** Whether the user's schema asks for a Date or a number, and so accepts the rounding. */
  readonly isDeclared: boolean;
}

type Values = "timestamps" | "decimals";

const AS_DECLARED = ", as its schema declares it,";
const REPORT = new RegExp(String.raw`^column ("(?:[^"\\]|\\.)*")(${AS_DECLARED})? has (timestamps|decimals) `);

const LOSSES: Readonly<Record<Values, string>> = {
  timestamps: "with digits below a millisecond, which a Date cannot hold, so they were rounded down",
  decimals: "with more digits than a number holds, so they were rounded",
};
const REMEDIES: Readonly<Record<Values, string>> = {
  timestamps: "To keep all digits, read the column as text: with z.iso.datetime() in a schema, or with a cast in SQL",
  decimals: "To keep all digits, cast the value to VARCHAR. To accept the rounding, cast it to DOUBLE",
};

/** Returns the function by which a task reports that it has rounded a value of the column. */
export function roundingReporter(values: Values, column?: ReadColumn): () => void {
  const declared = column?.isDeclared === true ? AS_DECLARED : "";
  const subject = column === undefined ? "the input" : `column ${JSON.stringify(column.name)}${declared}`;
  const message = `${subject} has ${values} ${LOSSES[values]}. ${REMEDIES[values]}`;
  return () => warnOnce("PRECISION_LOST", message);
}

export interface RoundedTarget {
  readonly method: string;
  /** The columns that the save writes. Each type is the name that its store has for it. */
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  /** The key of an upsert. */
  readonly key?: readonly string[] | undefined;
  /** Whether the save replaces rows of the source of a report. */
  replaces(report: RoundingReport): boolean | Promise<boolean>;
}

/** Returns the message of ROUNDED_COLUMN_SAVED, if a save would replace exact values with rounded ones, or match rows by them. */
export async function roundedColumnProblem(
  reports: readonly RoundingReport[],
  { method, columns, key = [], replaces }: RoundedTarget,
): Promise<string | undefined> {
  for (const report of reports) {
    const [, quoted, declared, values] = REPORT.exec(report.message) ?? [];
    if (quoted === undefined) continue;
    const isNamed = (name: string) => name.toLowerCase() === (JSON.parse(quoted) as string).toLowerCase();
    const types = values === "timestamps" ? /timestamp/i : /decimal|numeric/i;
    if (!columns.some(({ name, type }) => isNamed(name) && types.test(type))) continue;
    const problem = `${method}: the ${values} of the column ${quoted} were rounded when they were read`;
    const remedy = values === "timestamps" ? REMEDIES.timestamps : "To keep all digits, cast the value to VARCHAR";
    if (key.some(isNamed)) return `${problem}, so as a key they would match other rows, or none. ${remedy}`;
    if (declared !== undefined || !(await replaces(report))) continue;
    const consent = values === "timestamps" ? "z.date()" : "z.number()";
    return `${problem}, and would replace the exact ones. ${remedy}. To accept the rounding, declare it as ${consent} in the reader's schema`;
  }
  return undefined;
}
