/** With and without the optimization `inlineDecoding`, readers return the same rows and the same bad records. */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { BadRecord, VolleyContext } from "volley";
import { z } from "zod";
import { openDuckDb } from "../../sql/oracle.ts";
import { startFixture } from "./kit.ts";

const { vc: on, put, newPath } = await startFixture({ master: "local[1]" });
const { vc: off } = await startFixture({ master: "local[1]", optimize: { disable: ["inlineDecoding"] } });

const PLAIN = z.object({
  id: z.number(),
  time: z.date(),
  text: z.string().nullable(),
  big: z.bigint(),
  ok: z.boolean(),
});
const CHECKED = PLAIN.extend({ id: z.number().max(100), text: z.string().min(2).optional() });

/** Returns what several jobs make of a file. Two of them read only one field. */
function outcomes(vc: VolleyContext, format: "csv" | "json" | "parquet", path: string, schema?: z.ZodObject) {
  const read = (badRecords: unknown) =>
    vc[`${format}File` as "csvFile"]<{ id: unknown }>(path, { schema, badRecords, minPartitions: 1 } as object);
  const bad = vc.collectionAccumulator<BadRecord>();
  const idsOf = (badRecords: string) => read(badRecords).map((row) => row.id);
  const jobs = [
    read(bad)
      .collect()
      .then((rows) => [rows, bad.value]),
    idsOf("skip").collect(),
    idsOf("fail").collect(),
  ];
  return Promise.all(jobs.map((job) => job.catch((error: Error) => error.message.split("\n")[0])));
}

async function expectSame(format: "csv" | "json" | "parquet", path: string, schema?: z.ZodObject) {
  const expected = await outcomes(off, format, path, schema);
  expect(await outcomes(on, format, path, schema)).toStrictEqual(expected);
  return expected;
}

/** Yields every text that differs by one of the characters, each followed by the original, which keeps the scanner on. */
function* mutations(line: string, characters: string): Generator<string> {
  for (let at = 0; at <= line.length; at++)
    for (const text of ["", ...characters])
      for (const removed of [0, 1]) yield* [line.slice(0, at) + text + line.slice(at + removed), line, line];
}

describe.each([
  ["plain types", PLAIN],
  ["checks", CHECKED],
])("with a schema of %s", (name, schema) => {
  it("reads JSON lines that differ by one character", async () => {
    const line = String.raw`{"id":-10.5, "time":"2024-02-29T23:10:09.120Z","x":[1e3,{"k":null}],"text":"é\"\u0041","big":9007199254740993,"ok":true}`;
    const others = [
      '{"ok":false,"big":"7","id":1,"id":-0,"time":"0001-01-01","text":"a plain text of some length"}\r',
      "{}",
    ];
    const lines = [...others, ...mutations(line, '"\\,:{}[] \t\u00010369-+.eZé')];
    // A partition collects at most 1,000 bad records.
    for (const [index, part] of [lines, lines.slice(-2400)].entries()) {
      const [, ids] = await expectSame("json", put(`${name}-${index}.json`, part.join("\n")), schema);
      expect(ids?.length).toBeGreaterThan(part.length / 2);
    }
  });

  it("reads CSV records that differ by one character", async () => {
    const lines = [
      ...mutations("-10.5,2023-02-28 23:10:09.120Z,ab,12,true", ",: 0369-+.eZé"),
      '1,"2020-01-01","",1,true',
    ];
    const [, ids] = await expectSame("csv", put(`${name}.csv`, ["id,time,text,big,ok", ...lines].join("\n")), schema);
    expect(ids?.length).toBeGreaterThan(lines.length / 2);
  });
});

it("reads every day of 400 years", async () => {
  const times = Array.from({ length: 146_097 }, (_, day) => Date.UTC(1800, 0, 1 + day) + day * 577);
  const path = put("days.csv", ["time", ...times.map((time) => new Date(time).toISOString())].join("\n"));
  const read = on.csvFile(path, { schema: z.object({ time: z.date() }) }).map((row) => row.time.getTime());
  expect((await read.collect()).join()).toBe(times.join());
});

describe("Parquet", () => {
  async function written(changes: string, options = ""): Promise<string> {
    const [duckDb, path] = [await openDuckDb(), newPath(".parquet")];
    const rows = `SELECT i % 90 AS id, TIMESTAMP '2026-01-01' + to_seconds(i) AS time, i * 7 AS big, i % 2 = 0 AS ok,
      CASE WHEN i % 5 > 0 THEN 'é' || i % 9 END AS text, md5(i::VARCHAR) AS hash, i / 3 AS share, i FROM range(300) t(i)`;
    await duckDb.run(`COPY (SELECT * REPLACE (${changes}) FROM (${rows})) TO '${path}' (FORMAT parquet${options})`);
    duckDb.closeSync();
    return path;
  }

  it.each([
    ["id AS id", ", PARQUET_VERSION v2"],
    ["if(i = 7, NULL, ok) AS ok, if(i = 9, 'infinity', time) AS time", ""],
    ["if(i = 8, 9007199254740993, big) AS big, if(i = 3, 'nan', share) AS share", ""],
  ])("rejects the same rows of %s", async (changes, options) => {
    const path = await written(changes, options);
    for (const schema of [undefined, CHECKED, PLAIN.extend({ big: z.number(), share: z.number() })])
      expect((await expectSame("parquet", path, schema))[1]?.length).toBeGreaterThan(290);
  });

  it("reports the same damage", async () => {
    const bytes = readFileSync(await written("id AS id", ", COMPRESSION uncompressed"));
    const dataBytes = bytes.length - 8 - bytes.readUInt32LE(bytes.length - 8);
    for (let round = 0; round < 25; round++) {
      const damaged = Uint8Array.from(bytes);
      damaged[4 + ((round * 7919) % (dataBytes - 4))]! ^= 0x90;
      const path = put(`damaged-${round}.parquet`, damaged);
      const read = (vc: VolleyContext) =>
        vc
          .parquetFile(path, { minPartitions: 1 })
          .collect()
          .catch((error) => error.code);
      expect(await read(on)).toEqual(await read(off));
    }
  });
});
