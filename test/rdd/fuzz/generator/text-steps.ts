/** Text files, and the line processing idioms that can run on the bytes of a file. */

import type { Choices } from "./choices.ts";
import { filter, mapTo, narrow, type Step, shuffled } from "./dataset.ts";
import { SEPARATORS } from "./expressions.ts";
import { selectByPosition } from "./narrow-steps.ts";
import { DOUBLE, NUMBER, type Shape, STRING, tuple } from "./shapes.ts";

const ORDINARY_FIELDS = ["a", "", "Bee", "12", "2.5", " 7 ", "a b  c", "The end"];
/** Strings on which byte-level parsing, trimming and case conversion tend to differ from JavaScript. */
const UNUSUAL_FIELDS = [
  ..."-0 +3 .5 5. 1e3 1e 0x1F 0b11 1_0 007 12px - Infinity NaN 9007199254740993 0.1234567890123456789 1e-400".split(
    " ",
  ),
  ...[
    "Zü rich",
    "😀",
    "İx",
    "ΟΔΟΣ",
    "straße",
    "\u212a",
    "\u00a08\u00a0",
    "\ufeffa",
    "a\u2028",
    "\t",
    "\v1\f",
    "\0",
    "\u0085",
  ],
];

/** A call of `file` for `count` lines. The lines repeat, except for one that comes late. */
export function textFile(choices: Choices, count: number, padding = 0): string {
  const field = () => choices.pick(...(choices.oneIn(3) ? UNUSUAL_FIELDS : ORDINARY_FIELDS));
  const line = () => choices.list(choices.pick(0, 1, 2, 3, 3, 3, 4), field).join();
  const lines = ["id,name and unit,3", ...choices.list(choices.pick(2, 6, 12), line)];
  let lineAt = `${JSON.stringify(lines)}[i % ${lines.length}]`;
  if (choices.oneIn(3)) lineAt = `i + "," + ${lineAt}`;
  if (choices.oneIn(3)) lineAt = `i === ${count - 2} ? ${JSON.stringify(line())} : ${lineAt}`;
  if (padding > 0) lineAt = `(${lineAt}) + ",".padEnd(${padding}, "x")`;
  return `file(${count}, (i) => ${lineAt}, ${choices.pick('"\\n"', '"\\n"', '"\\r\\n"')})`;
}

const CONVERSIONS = ["", ".trim()", ".toLowerCase()", ".toUpperCase()", ".trim().toLowerCase()"];

const convert: Step = ({ choices }, rdd) => narrow(rdd, STRING, `map((s) => s${choices.pick(...CONVERSIONS)})`);

const split = (choices: Choices) => `s${choices.pick(...CONVERSIONS)}.split(${choices.pick(...SEPARATORS)})`;

const words: Step = ({ choices }, rdd) => {
  const list = choices.oneIn(6) ? choices.pick("s.match(/[a-z]+/g) ?? []", 's.split("")') : split(choices);
  return narrow(rdd, STRING, `flatMap((s) => ${list})`);
};

const dropShort: Step = ({ choices }, rdd) => {
  const test = choices.pick('(s) => s !== ""', "Boolean", "(s) => s", "(s) => s.length > 2", '(s) => s !== "Bee"');
  return narrow(rdd, STRING, `filter(${test})`);
};

const fieldList: Step = (f, rdd) => {
  const fields = narrow(rdd, { kind: "list", of: STRING }, `map((s) => ${split(f.choices)})`);
  if (f.choices.oneIn(3)) return fields;
  const [output, shape] = f.choices.pick<[string, Shape]>(
    ["(row) => row[0]", STRING],
    ["(row) => Number(row[1])", DOUBLE],
    ["([first, second = first]) => second", STRING],
    ["([, , third]) => +third", DOUBLE],
    ["(row) => row.length", NUMBER],
  );
  return narrow(fields, shape, `map(${output})`);
};

const parseRecord: Step = (f, rdd) => {
  const { choices, names } = f;
  names.startFunction();
  const [line, a, b, c] = [names.local(), names.local(), names.local(), names.local()];
  const parse = choices.pick("Number", "parseFloat", "+", "parseInt");
  const fields = `const [${a}, ${b}, ${c}] = ${line}.split(",");`;
  const record = `{ x: ${a}${choices.pick(...CONVERSIONS)}, y: ${parse}(${c}), z: ${b} }`;
  const shape: Shape = { kind: "object", fields: [STRING, DOUBLE, { kind: "nullable", of: STRING }] };
  const [body, result] = choices.oneOf<[string, Shape]>(
    () => [`${fields} return ${record};`, shape],
    () => [`${fields} if (${c} === void 0) return { x: "", y: 0, z: null }; return ${record};`, shape],
    () => [`${fields} return ${a} === "id" ? ${parse}(${c}) : 0;`, DOUBLE],
    () => {
      // The field hides a captured variable in one block only.
      const outer = names.capture('"outer"');
      const block = `{ const [${outer}] = ${line}.split(","); return ${outer}; }`;
      return [`if (${line}.${choices.pick("length > 4", 'startsWith("id")')}) ${block} return ${outer};`, STRING];
    },
  );
  const fn = `(${line}) => { ${body} }`;
  const isShadowed = parse !== "+" && choices.oneIn(3);
  return narrow(rdd, result, `map(${isShadowed ? `((${parse}) => ${fn})((s) => s.length)` : fn})`);
};

const countStrings: Step = (f, rdd) => {
  f.boundary();
  if (f.choices.oneIn(4)) return shuffled(rdd, STRING, "distinct()");
  return shuffled(rdd, tuple(STRING, NUMBER), "map((s) => [s, 1])", "reduceByKey((a, b) => a + b)");
};

const rewrite: Step = (f, rdd) => mapTo(f, rdd, STRING);

/** A whole word count, with operators between its parts that may or may not allow a scan of bytes. */
export const wordCount: Step = (f, input) => {
  let rdd = input;
  const insertSteps = () =>
    f.choices.list(f.choices.pick(0, 1, 1, 2), () => {
      rdd = f.choices.pick(convert, dropShort, filter, selectByPosition, selectByPosition)(f, rdd);
    });
  insertSteps();
  rdd = words(f, rdd);
  insertSteps();
  return countStrings(f, rdd);
};

/** Steps over strings. */
export const TEXT_STEPS: readonly Step[] = [
  ...[convert, words, words, dropShort, fieldList, parseRecord, parseRecord],
  ...[countStrings, wordCount, wordCount, selectByPosition, filter, rewrite],
];
