import { existsSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { Analyzer, COPIES_DIRECTORY } from "../analysis/analyzer.js";
import { quoteString } from "../base/sql-text.js";
import { inspect } from "./inspector.js";

const textOf = (path) => `SELECT content FROM read_text(${quoteString(path)})`;

it("reads its own copies, also beside another inspection, and leaves nothing", async () => {
  const read = (content) =>
    inspect("UTC", (inspector) => {
      const path = inspector.localPath({ path: "/data/a.parquet", size: 1 });
      writeFileSync(path, content);
      return inspector.query(textOf(path));
    });
  expect(await Promise.all([read("a"), read("b")])).toEqual([[["a"]], [["b"]]]);
  expect(existsSync(COPIES_DIRECTORY)).toBe(false);
});

it("gives the driver's DuckDB no other file", async () => {
  const reading = Analyzer.using("UTC", (analyzer) => analyzer.query(textOf(import.meta.filename)));
  await expect(reading).rejects.toMatchObject({ code: "SQL_UNSUPPORTED" });
});
