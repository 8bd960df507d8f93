/** Compares every entry of the table of functions with Spark, on the rows of samples.ts for which Spark has a value. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { VolleyError } from "volley";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";
import { CALLBACKS } from "./callbacks.ts";
import { SAMPLE_CALLS, SAMPLE_COLUMNS, SAMPLE_ROWS, type SampleCall } from "./samples.ts";
import { TIME_ZONES } from "./tables.ts";

const ANSWERS: Record<string, unknown[]> = JSON.parse(
  readFileSync(new URL("sample-answers.json", import.meta.url), "utf8"),
);
const CALLS_PER_QUERY = 12;

/** The calls that fail although Spark has a value. Every other call must have Spark's values. */
const REFUSED: readonly RegExp[] = [
  // Spark prints the number of days since 1970.
  /^format_string\('%s', d\)/,
  // Steps of days between instants outside UTC, and steps of hours between dates
  /^sequence\((t.*(month|days)|d.*hours)'?\)$/,
  // Spark casts NaN and the infinities to a null decimal.
  /^decimal\(x\)/,
  // An empty match follows another match.
  /^regexp_replace\(\w+, '\(\.\*\)'/,
];

const { vc, directory } = await startFixture();
const path = join(directory, "samples");
const schema = Object.fromEntries(Object.entries(SAMPLE_COLUMNS).map(([name, [, type]]) => [name, type]));
const converted = (value: unknown, type = "") => {
  if (value === null) return null;
  if (type.startsWith("map")) return new Map(Object.entries(value as object));
  if (type === "blob") return Buffer.from(value as string, "base64");
  return /^(date|timestamptz)$/.test(type) ? new Date(value as string) : value;
};
const rows = SAMPLE_ROWS.map((row) =>
  Object.fromEntries(Object.entries(row).map(([name, value]) => [name, converted(value, schema[name])])),
);
await (await F.SqlSession.create(vc)).createDataFrame(vc.parallelize(rows, 2), schema).write.parquet(path);

/** Returns a value in the form of the recorded ones. A number that nearly equals the expected one becomes that. */
function plain(value: unknown, expected: unknown): unknown {
  const at = (key: string | number) => (expected as Record<string, unknown> | null | undefined)?.[key];
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value === "number") {
    if (!Number.isFinite(value)) return String(value);
    return typeof expected === "number" && Math.abs(value - expected) <= 1e-13 * Math.abs(expected) ? expected : value;
  }
  if (value instanceof Date) return value.toISOString();
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  if (Array.isArray(value)) return value.map((item, index) => plain(item, at(index)));
  if (typeof value !== "object" || value === null) return value;
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.map(([key, item]) => [key, plain(item, at(key))]));
}

/** The order of their elements, or characters, depends on the order of the rows in a group. */
const ANY_ORDER = /^(collect_|listagg)/;
/** Their rounding errors depend on the order and the method of summation. */
const SUMMED = /^(avg|mean|corr|covar|var|stddev|skewness|kurtosis)/;

interface Case extends Pick<SampleCall, "name" | "shape" | "text" | "inSpark"> {
  readonly typed?: (c: F.Columns<F.Row>) => F.Column;
}

/** Returns the call of the typed function, if there is one and it takes the same operands. */
function typedCall({ name, operands, shape }: SampleCall): Case["typed"] {
  // A flag, an expression or a decimal is not written as in SQL.
  const [, typed] = Object.entries(F).find(([other]) => other.toLowerCase() === name.replaceAll("_", "")) ?? [];
  if (
    typeof typed !== "function" ||
    shape === "generator" ||
    operands.some((text) => /^(-id|true|false|[^'].* )|^interval|^0\.\d*0$/.test(text))
  )
    return undefined;
  if (shape !== "window" && !operands.some((text) => text in schema)) return undefined;
  return (c) => {
    const values = operands.map((text) => {
      if (text in schema) return c[text];
      return text.startsWith("'") ? text.slice(1, -1) : Number(text);
    });
    // PySpark takes the characters after the text.
    if (name.endsWith("trim")) values.reverse();
    const call = (typed as (...operands: unknown[]) => F.Column)(...values);
    if (shape !== "window") return call;
    return call.over(
      F.Window.partitionBy(c["k"] as F.Column).orderBy(c[/rank|dist/.test(name) ? "b" : "id"] as F.Column),
    );
  };
}

const TYPED_CASES: Case[] = [
  ...SAMPLE_CALLS.flatMap((call) => {
    const typed = typedCall(call);
    return typed === undefined ? [] : [{ ...call, typed }];
  }),
  ...CALLBACKS.map(
    ([text, typed]): Case => ({ name: "callbacks", shape: "scalar", text, inSpark: text, typed: (c) => typed(c, F) }),
  ),
];

const LAMBDA_CASES = CALLBACKS.filter(([text]) => text.includes("->")).map(
  ([text]): Case => ({ name: "lambdas", shape: "scalar", text, inSpark: text }),
);

describe.each([
  ["SQL text, as one query", "auto", [...SAMPLE_CALLS, ...LAMBDA_CASES]],
  ["typed functions, distributed", "always", TYPED_CASES],
] as const)("%s", async (_, distribute, cases) => {
  const session = await F.SqlSession.create(vc, { timeZone: TIME_ZONES[0], distribute });
  const table = session.read.parquet(path);

  function query(batch: readonly Case[], keys: readonly number[]): F.DataFrame {
    const isGrouped = batch[0]?.shape === "aggregate";
    const key = isGrouped ? "k" : "id";
    const input = table.where((c) => (c[key] as F.Column<number>).isin(keys));
    if (batch[0]?.typed === undefined) {
      input.createOrReplaceTempView("t");
      const items = batch.map(({ text, shape }, index) => (shape === "generator" ? text : `${text} c${index}`));
      return session.sparkSql(`select ${key}, ${items.join(", ")} from t ${isGrouped ? "group by k" : ""}`);
    }
    const selection = (c: F.Columns<F.Row>) =>
      Object.fromEntries(batch.map(({ typed }, index) => [`c${index}`, typed?.(c) as F.Column]));
    return (
      isGrouped
        ? input.groupBy("k").agg(selection)
        : input.select((c) => ({ id: c["id"] as F.Column, ...selection(c) }))
    ) as F.DataFrame;
  }

  /** Returns the differences. One query computes many calls, and if it fails, smaller ones find the culprit. */
  async function differences(batch: readonly Case[], keys: readonly number[]): Promise<string[]> {
    let found: F.Row[];
    try {
      found = await query(batch, keys).collect({ bigints: true });
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      const { text } = batch[0] as Case;
      if (batch.length === 1)
        return REFUSED.some((refused) => refused.test(text)) ? [] : [`${text}: ${error.message.split("\n")[0]}`];
      const half = Math.ceil(batch.length / 2);
      return [...(await differences(batch.slice(0, half), keys)), ...(await differences(batch.slice(half), keys))];
    }
    return batch.flatMap(({ name, shape, text, inSpark }, index) => {
      const wrong = keys.flatMap((key) => {
        const own = found.filter((row) => row[shape === "aggregate" ? "k" : "id"] === key);
        const value = shape === "generator" ? own.map((row) => Object.values(row).slice(1)) : own[0]?.[`c${index}`];
        const expected = ANSWERS[inSpark]?.[key];
        const written = (result: unknown) =>
          JSON.stringify(
            ANY_ORDER.test(name) ? result && Array.from(result as unknown[], String).sort() : result,
            sortedKeys,
          );
        const actual = plain(value, expected);
        const isNear =
          SUMMED.test(name) &&
          typeof expected === "number" &&
          typeof actual === "number" &&
          Math.abs(actual - expected) <= 1e-6 * Math.max(1e-6, Math.abs(expected));
        return isNear || written(actual) === written(expected)
          ? []
          : [`${key}: ${written(actual)} instead of ${written(expected)}`];
      });
      return wrong.length === 0 ? [] : [`${text}: ${wrong.join("; ")}`];
    });
  }

  it.each([...new Set(cases.map(({ name }) => name))])(
    "gives Spark's values for %s",
    { timeout: 900_000 },
    async (name) => {
      const keysToCases = new Map<string, Case[]>();
      for (const each of cases.filter((other) => other.name === name)) {
        const keys = (ANSWERS[each.inSpark] ?? []).flatMap((value, key) => (value === "error" ? [] : [key])).join();
        const group = `${each.shape} ${keys}`;
        if (keys !== "") keysToCases.set(group, [...(keysToCases.get(group) ?? []), each]);
      }
      const all: string[] = [];
      for (const [shapeAndKeys, group] of keysToCases) {
        const [shape, keys = ""] = shapeAndKeys.split(" ");
        const size = shape === "generator" ? 1 : CALLS_PER_QUERY;
        for (let start = 0; start < group.length; start += size)
          all.push(...(await differences(group.slice(start, start + size), keys.split(",").map(Number))));
      }
      expect(all.join("\n")).toBe("");
    },
  );
});

/** Volley's maps are sorted by key. */
function sortedKeys(_: string, value: unknown): unknown {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return isObject ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
}
