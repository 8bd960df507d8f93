/** The kernel accepts only what `JSON.parse` accepts, and the rows and bad records are those of parsing each line whole. */

import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { JsonTape } from "volley/internal";
import { onlyStatesTypes, parseJson, typeOfSchema } from "volley/schema";
import { z } from "zod";
import { JsonRows, NO_ROW } from "../../../../packages/formats/src/json/json-rows.ts";
import { BadRecords } from "../../../../packages/formats/src/read/bad-records.ts";
import { itEachSeed } from "../../../kit/each-seed.ts";
import { chooseSeeds } from "../../../kit/seeds.ts";
import { drawing, LINES_PER_SEED, windowOver } from "./drawing.ts";

const NUMBERS =
  `0 -0 -0.0 7 -12 1.5 0.1 999999999 -999999999 1000000000 2147483648 123456789012345 -12345678901234 1e3 1E-2 1e+400
  9007199254740993 -9007199254740993 0.30000000000000004 1234567.1234567 12345678.1234567 0.1234567890123456789012`.split(
    /\s+/,
  );
const STRINGS =
  String.raw`"" "a" "é" "😀😀" "a\"b" "\\" "\/\b\f\n\r\t" "\u00e9\uD83D" "2026-02-28" "2026-02-30" "2026-03-01T10:11:12Z"
  "2026-03-01T10:11:12+02:00" "12" "cart" "thirteen_long" "\u007f{[,:]}"`.split(/\s+/);
const INVALID =
  String.raw`01 -01 1. .5 - 1e 1e+ +1 1.e3 0x1 NaN tru nulll falsy True 'a' "\x" "\u12" "\u12g4" "a [1,] {"a"} {,} [`.split(
    " ",
  );
const KEYS = String.raw`id type i\u0064 typé __proto__ constructor 0 ids sixteen_bytes_key sixteen_bytes_kez`.split(
  " ",
);

function drawLines(seed) {
  const { below, chance, pick, some } = drawing(seed);
  const oddness = pick([0.002, 0.02, 0.1]);
  const gap = () => (chance(oddness) ? pick([" ", "\t", "   "]) : "");
  const digits = () => some(22, () => below(10)).join("");
  const odd = (depth) =>
    pick([
      () => pick([...NUMBERS, ...STRINGS, "true", "false", "null", "null", "null"]),
      () => pick([...NUMBERS, ...STRINGS]),
      () => pick(INVALID),
      () => `${pick(["", "-"])}${1 + below(9)}${digits()}${pick(["", `.${digits()}`])}`,
      () => `"${"x".repeat(below(70))}${pick(["", "é", "\\n", "\t", "\\"])}${"y".repeat(below(20))}"`,
      () => `[${some(depth < 3 ? 3 : 0, () => odd(depth + 1))}]`,
      () => object(some(depth < 3 ? 3 : 0, () => [pick(KEYS), odd(depth + 1)])),
      () => ((levels) => "[".repeat(levels) + "]".repeat(levels))(1 + below(80)),
    ])();
  const value = (usual) => gap() + (chance(oddness) ? odd(0) : usual) + gap();
  function object(members) {
    const kept = members.filter(() => !chance(oddness / 2));
    if (chance(oddness) && kept.length > 0) kept.push([pick(kept)[0], odd(2)]);
    if (chance(oddness)) kept.reverse();
    return `{${kept.map(([key, text]) => `${gap()}"${chance(oddness / 4) ? pick(KEYS) : key}"${gap()}:${text}`)}}`;
  }
  const number = () => value(String(below(10 ** below(6))));
  const item = () =>
    value(
      object([
        ["n", number()],
        ["sku", value(`"${"s".repeat(below(20))}"`)],
      ]),
    );
  const line = () =>
    object([
      ["id", number()],
      ["type", value(pick(['"view"', '"cart"']))],
      ["time", value('"2026-03-01T10:11:12.345Z"')],
      ["sixteen_bytes_key", value(pick(["2.25", "null"]))],
      [
        "user",
        value(
          object([
            ["name", value('"Zoë"')],
            ["country", value('"DE"')],
            ["admin", value("false")],
          ]),
        ),
      ],
      ["items", value(`[${some(3, item)}]`)],
    ]);
  const damaged = (text) => {
    const at = below(text.length);
    const inserted = pick(["", "", ...'"\\,:{}[] \u00010-.e']);
    return pick([
      text.slice(0, at),
      text.slice(0, at) + inserted + text.slice(at + below(2)),
      `${text} x`,
      odd(0),
      " ",
    ]);
  };
  return Array.from({ length: LINES_PER_SEED }, () => (chance(oddness) ? damaged(line()).toWellFormed() : line()));
}

const User = z.object({
  name: z.string().min(2).max(4).nullable(),
  country: z.string().optional(),
  admin: z.boolean(),
});
const Item = z.object({ n: z.int32().nonnegative(), sku: z.exactOptional(z.string()) });
const SCHEMAS = [
  undefined,
  undefined,
  z.object({ id: z.number(), type: z.string().nullable(), time: z.date() }),
  z.object({ id: z.int().max(90_000), type: z.enum(["view", "cart"]), sixteen_bytes_key: z.number().optional() }),
  z.object({ id: z.bigint(), time: z.date().nullish(), user: User.optional(), items: z.array(Item).max(2).nullable() }),
  z.object({ id: z.coerce.string(), user: User.refine(({ name }) => name !== "a"), items: z.array(Item).default([]) }),
  z.object({ type: z.string(), user: z.looseObject({ name: z.string() }) }).refine(({ type }) => type !== "cart"),
];

/** Each has the parts that a job uses, and reads them. */
const JOBS = [
  ["all", (row) => row],
  ["unused", () => 0],
  [
    { fields: { id: "all", sixteen_bytes_key: "all", typé: "all" } },
    (row) => [row?.id, row?.sixteen_bytes_key, row?.typé],
  ],
  [{ fields: { constructor: "all" } }, (row) => row?.constructor],
  [
    { fields: { user: { fields: { name: "all" } }, time: "tested", items: { item: { fields: { n: "all" } } } } },
    (row) => [row?.user?.name, !row?.time, Array.isArray(row?.items) ? row.items.map((item) => item?.n) : row?.items],
  ],
];

function read(bytes, chunkBytes, schema, [usedParts, job], isInlined, partitionValues) {
  const results = [];
  const badRecords = new BadRecords({ add: (record) => results.push(record) }, true);
  const type = schema && typeOfSchema(schema, "in");
  const context = {
    type,
    schema: schema && onlyStatesTypes(schema) ? undefined : schema,
    usedParts,
    isInlined,
    badRecords,
  };
  const window = windowOver(bytes, chunkBytes);
  const rows = new JsonRows({ path: "drawn", partitionValues }, window, context, () => "");
  while (window.hasRecord()) {
    const row = rows.next();
    if (row !== NO_ROW) results.push({ row: job(row), keys: usedParts === "all" && Object.keys(row ?? 0) });
  }
  return results;
}

function firstDifference(actual, expected) {
  const at = expected.findIndex((one, index) => !isDeepStrictEqual(one, actual[index]));
  return [at < 0 ? actual.length : actual[at], at < 0 ? expected.length : expected[at]];
}

function isJson(line) {
  try {
    JSON.parse(line);
    return true;
  } catch {
    return false;
  }
}

itEachSeed(chooseSeeds("1-14"), "seed %i: the kernel agrees with JSON.parse and zod", (seed) => {
  const lines = drawLines(seed);
  const { below, chance, pick } = drawing(seed + 1e6);

  // Without a plan, it accepts exactly the valid lines that are not nested too deeply.
  const tape = new JsonTape({}, parseJson);
  const text = Buffer.from(`${lines.join("\n")}\n`);
  let at = 0;
  const misjudged = lines.filter((line) => {
    const isAccepted = tape.findLine(text, at) >= 0;
    at += Buffer.byteLength(line) + 1;
    return isAccepted ? !isJson(line) : isJson(line) && !line.replaceAll(" ", "").includes("[".repeat(56));
  });
  expect(misjudged).toEqual([]);

  const bytes = Buffer.from(lines.map((line) => line + (chance(0.9) ? "\n" : pick(["\r\n", "\r"]))).join(""));
  if (chance(0.3)) bytes[below(bytes.length)] = 0xff;
  const schema = SCHEMAS[seed % SCHEMAS.length];
  const directories = chance(0.2)
    ? [
        ["type", "view"],
        ["day", "3"],
      ]
    : undefined;
  for (const job of [JOBS[0], pick(JOBS.slice(1))]) {
    const [actual, expected] = firstDifference(
      read(bytes, pick([300 + below(700), 1 << 20]), schema, job, true, directories),
      read(bytes, 1 << 20, schema, job, false, directories),
    );
    expect(actual).toStrictEqual(expected);
  }
});

it("reads a line at every offset from the end of a window, and from a block of 64 bytes", () => {
  const line = String.raw`{"id":-12.5,"é":"a\"é","items":[{"n":123456789012,"sku":"${"s".repeat(17)}"},null],"user":{"name":true}}`;
  for (let shift = 0; shift < 200; shift++) {
    const bytes = Buffer.from(`${line}\n${" ".repeat((64 << 10) - line.length - shift)}${line}\n${line}\r\n${line}`);
    for (const job of JOBS) {
      const expected = Array(4).fill(job[1](JSON.parse(line)));
      expect(read(bytes, 1 << 20, undefined, job, true).map(({ row }) => row)).toEqual(expected);
    }
  }
});

it.each([
  ["is longer than the kernel's memory", `{"id":1,"text":"${"x".repeat(300_000)}"}`],
  ["has more items than the tape holds", `{"id":1,"items":[${Array(70_000).fill(0)}]}`],
])("parses a line that %s", (_, line) => {
  const rows = read(Buffer.from(`${line}\n{"id":2}\n${line}\n`), 1 << 20, undefined, JOBS.at(-1), true);
  expect(rows.map(({ row }) => row)).toEqual([line, '{"id":2}', line].map((text) => JOBS.at(-1)[1](JSON.parse(text))));
});

it.each([
  [undefined, { user: { name: "Zoë" }, time: "2026-01-05", items: [{ n: 1 }] }],
  [SCHEMAS[4], { time: new Date("2026-01-05"), user: { name: "Zoë" }, items: [{ n: 1 }] }],
])("builds only what the job reads", (schema, expected) => {
  const line = '{"id":1,"time":"2026-01-05","user":{"name":"Zoë","admin":true},"items":[{"n":1,"sku":"a"}]}\n';
  const [{ row }] = read(Buffer.from(line), 100, schema, [JOBS.at(-1)[0], (row) => row], true);
  expect(row).toStrictEqual(expected);
});

it("calls a schema's function once for a bad record, and shows the whole value", () => {
  let calls = 0;
  const schema = z.object({ user: z.object({ name: z.string() }).refine(() => calls++ < 0) });
  const [{ reason }] = read(Buffer.from('{"user":{"name":"a","age":3}}\n'), 100, schema, JOBS[0], true);
  expect([calls, reason]).toEqual([1, expect.stringContaining("age: 3")]);
});
