/**
 * The revision that `durable` derives has the names and the values of each reader's settings. If one of these changes, an
 * upgrade computes all stored rows of that reader again. They are those of 45e32fad, so never record them again.
 */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { writeReaderInputs } from "./reader-inputs.ts";

const READER_TO_REVISION = {
  arrow: "c60f36af14fa3338",
  arrowWithBadRecords: "58fc3a8f6b44495f",
  arrowWithSchema: "a60f136b34e9c651",
  binary: "135e669b154582e8",
  binaryRecords: "40a300c396a8c3cc",
  csv: "e378a446540d1dc6",
  csvInLatin1: "53004f1b9c8dc448",
  csvWithBadRecords: "9b97140aefc89615",
  csvWithOptions: "6f11ae9c45dbe6f4",
  csvWithSchema: "2e19490e754756d1",
  delimitedText: "6a279fc08ec7cb58",
  delta: "6c11d69fbe0f1bc3",
  deltaWithBadRecords: "5c7cb3674d9de70a",
  deltaWithSchema: "342a54d142fa8689",
  iceberg: "9f9b33c7d1de3cd3",
  icebergWithBadRecords: "0b3530bc2aeda2b0",
  icebergWithSchema: "ac730940c729cd70",
  json: "924abfdd639d7c4d",
  jsonLines: "e660bd9cd77881ad",
  jsonWithBadRecords: "7c9a2c0a97c84727",
  jsonWithSchema: "f17c8c1723aa1d69",
  objects: "fe92e9a22b414276",
  parquet: "a01b2f3d9c3a004e",
  parquetWithBadRecords: "624ec06407fd9918",
  parquetWithColumns: "519b83f5c7f98615",
  parquetWithSchema: "454bcc3874e77539",
  text: "ff4611bf0ec6b407",
  wholeText: "3a69d2200ac90154",
};

it("durable derives the revision of 0.2.0 for each reader", async () => {
  const [input, output] = [temporaryDirectory(), temporaryDirectory()];
  await writeReaderInputs(input);
  // The revisions were recorded without these variables, which are part of what identifies a function.
  const env = { ...process.env, TZ: undefined, LANG: undefined, LC_ALL: undefined };
  const program = join(import.meta.dirname, "stored-readers.mjs");
  await promisify(execFile)(process.execPath, [program, input, output], { env });

  const revisions = globSync("*/*/_plan", { cwd: output }).map((plan) => [
    plan.split("/")[0],
    JSON.parse(readFileSync(join(output, plan), "utf8")).revision,
  ]);
  expect(Object.fromEntries(revisions)).toEqual(READER_TO_REVISION);
});
