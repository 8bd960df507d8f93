/** Every CSV and JSON file of vega-datasets has the same rows on every route. csv-parse and `JSON.parse` are the oracles. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { ROOT } from "../../../scripts/workspace.mjs";
import { startFixture } from "../formats/kit.ts";
import { type ColumnKind, startFileRoutes } from "./file-routes.ts";

const DATA = join(ROOT, "node_modules/vega-datasets/data");
const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const expectOneMeaning = await startFileRoutes(vc, newPath);
const filesOf = (pattern: RegExp) => readdirSync(DATA).filter((name) => pattern.test(name));

function kindOfTexts(texts: readonly string[]): ColumnKind {
  const all = (pattern: RegExp) => texts.length > 0 && texts.every((text) => pattern.test(text));
  if (all(/^(true|false)$/i)) return "boolean";
  if (all(/^\d{4}-\d\d-\d\d$/) || all(/^[A-Z][a-z]{2} \d\d? \d{4}$/)) return "date";
  if (all(/^\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d$/)) return "timestamp";
  const areDistinct = new Set(texts.map((text) => (Object.is(+text, -0) ? "-0" : +text))).size === new Set(texts).size;
  if (!areDistinct || !all(/^-?(0|[1-9]\d*)?(\.\d+)?(e[+-]?\d+)?$/i)) return "text";
  return all(/^-?\d+$/) ? "integer" : "number";
}

function valueOfText(text: string, kind: ColumnKind): unknown {
  if (text === "") return null;
  if (kind === "boolean") return text.toLowerCase() === "true";
  if (kind === "date") return new Date(text.includes("-") ? text : `${text} UTC`);
  if (kind === "timestamp") return new Date(`${text}Z`);
  return kind === "text" ? text : Number(text);
}

it.each(filesOf(/\.[ct]sv$/))("%s", async (name) => {
  const path = join(DATA, name);
  const [header = [], ...records]: string[][] = parse(readFileSync(path), {
    bom: true,
    delimiter: name.endsWith("tsv") ? "\t" : ",",
  });
  const columns = header.map((column, at) => {
    const texts = records.map((record) => record[at]!).filter((text) => text !== "");
    return [column, kindOfTexts(texts)] as const;
  });
  const rows = records.map((record) =>
    Object.fromEntries(columns.map(([column, kind], at) => [column, valueOfText(record[at]!, kind)])),
  );
  await expectOneMeaning({ format: "csv", path, columns, rows });
});

function kindOfValues(values: readonly unknown[]): ColumnKind {
  if (values.length === 0 || values.some((value) => typeof value === "object")) return "nested";
  if (values.every((value) => typeof value === "number")) return values.every(Number.isInteger) ? "integer" : "number";
  return values.every((value) => typeof value === "boolean") ? "boolean" : "text";
}

/** These have arrays of different depths in one field, which SQL returns as the text of JSON. */
const GEOMETRIES = ["londonBoroughs.json", "londonTubeLines.json", "us-10m.json", "world-110m.json"];

it.each(filesOf(/\.json$/))("%s", async (name) => {
  const path = join(DATA, name);
  const options = { multiLine: true };
  const records: Record<string, unknown>[] = [JSON.parse(readFileSync(path, "utf8"))].flat();
  expect(await vc.jsonFile(path, options).collect()).toEqual(records);
  const frame = session.read.json(path, options);
  const names = await frame.columns();
  expect(names.toSorted()).toEqual([...new Set(records.flatMap(Object.keys))].sort());
  if (GEOMETRIES.includes(name)) return expect(await frame.collect()).toHaveLength(records.length);
  const valuesOf = (column: string) =>
    records.map((record) => record[column] ?? null).filter((value) => value !== null);
  const columns = names.map((column) => [column, kindOfValues(valuesOf(column))] as const);
  // Some titles of movies are numbers, and a column of several kinds of scalars is text.
  const rows = records.map((record) =>
    Object.fromEntries(
      columns.map(([column, kind]) => [column, kind === "text" ? record[column]?.toString() : record[column]]),
    ),
  );
  await expectOneMeaning({ format: "json", path, options, columns, rows });
});
