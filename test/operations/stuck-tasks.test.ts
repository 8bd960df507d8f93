import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";

const directory = mkdtempSync(join(tmpdir(), "stuck-"));
const BAD_TITLE = `${"a".repeat(60)}!`;
afterAll(() => rmSync(directory, { recursive: true }));

function isTitle(text: string): boolean {
  return /^(\w+\s?)+$/.test(text);
}

function oddPart(given: number): number {
  let rest = given;
  while (rest % 2 === 0) rest /= 2;
  return rest;
}

describe("a timeout", () => {
  let vc: VolleyContext;
  beforeAll(async () => {
    vc = await VolleyContext.create({ master: "local[2]", taskTimeoutMs: 3_000, maxTaskAttempts: 1 });
  });
  afterAll(() => vc.stop());

  it("names the function, the row and the file of a regular expression that backtracks", async () => {
    const inputFile = join(directory, "titles.txt");
    writeFileSync(inputFile, `one\ntwo\n${BAD_TITLE}\nfour\n`);
    await expect(vc.textFile(inputFile, 1).filter(isTitle).count()).rejects.toMatchObject({
      code: "TASK_TIMEOUT",
      message: expect.stringContaining("after 2 of its rows"),
      stack: expect.stringMatching(/at isTitle .*stuck-tasks\.test\.ts:13:/),
      details: { record: `"${BAD_TITLE}"`, inputFile },
    });
  });

  // V8 has two optimizing compilers, and the number of earlier rows decides whose code runs.
  it.each([20_000, 500_000])("names the row of a loop in code that was optimized for %i rows", async (numRows) => {
    const rows = vc.range(-numRows, 10, 1, 1).map((id) => ({ id, label: `row ${id}` }));
    await expect(rows.map((row) => oddPart(row.id) + row.label).count()).rejects.toMatchObject({
      stack: expect.stringContaining("at oddPart"),
      details: { record: '{ id: 0, label: "row 0" }' },
    });
  });

  it("names the function that backtracks in an operator that has no single row", async () => {
    const titles = vc.parallelize([BAD_TITLE], 1).mapPartitions((rows) => [...rows].filter(isTitle));
    await expect(titles.count()).rejects.toMatchObject({ stack: expect.stringContaining("at isTitle") });
  });

  it("names the whole row, although the function has got only the columns that it reads", async () => {
    const users = [3, 0].map((id) => ({ id, name: `user ${id}`, password: "hunter2" }));
    const cached = vc
      .range(0, 2, 1, 1)
      .map((at) => users[at]!)
      .cache();
    await cached.count();
    const timedOut = { code: "TASK_TIMEOUT", details: { record: '{ id: 0, name: "user 0", password: [hidden] }' } };
    await Promise.all(
      [vc.parallelize(users, 1), cached].map((rows) =>
        expect(rows.map(({ id }) => oddPart(id)).sum()).rejects.toMatchObject(timedOut),
      ),
    );
  });

  it("names the position of a record, and the line of which a function reads one field", async () => {
    const inputFile = join(directory, "ids.csv");
    writeFileSync(inputFile, "name,id\na,3\nb,0\n");
    const records = vc.csvFile(inputFile, { minPartitions: 1 }).map(({ id }) => oddPart(Number(id)));
    const fields = vc.textFile(inputFile, 1).map((line) => line.split(","));
    await Promise.all([
      expect(records.sum()).rejects.toMatchObject({ details: { inputFile, inputPosition: "byte 12" } }),
      expect(fields.map((parts) => oddPart(Number(parts[1]))).sum()).rejects.toMatchObject({
        details: { inputFile, record: '["b", "0"]' },
      }),
    ]);
  });

  it("tells waiting from native code", async () => {
    const row = vc.range(0, 1, 1, 1);
    await expect(row.mapAsync(() => new Promise((resolve) => setTimeout(resolve, 60_000))).count()).rejects.toThrow(
      "waiting for a promise",
    );
    await expect(
      row.foreach(() => void execFileSync(process.execPath, ["-e", "setTimeout(() => {}, 7000)"])),
    ).rejects.toThrow("in native code");
  });
});

it("a task continues after its stack was read, and is in the profile although it never ends", async () => {
  const profileFile = join(directory, "hung.cpuprofile");
  const gate = join(directory, "gate");
  await using vc = await VolleyContext.create({ master: "local[1]", profileFile, uiPort: 0, logLevel: "silent" });
  const link = new URL(vc.uiWebUrl ?? "");
  const [cookie = ""] = (await fetch(link)).headers.get("set-cookie")?.split(";") ?? [];
  const headers = { cookie, origin: link.origin, "content-type": "application/json" };
  const stack = async () => {
    const stage = await fetch(new URL("stages/0", link), { headers });
    const { running } = (await stage.json()) as { running: { taskId: number }[] };
    return (
      await fetch(new URL(`tasks/${running[0]?.taskId}/stack`, link), { method: "POST", headers, body: "{}" })
    ).text();
  };
  const job = vc.parallelize([7, 0], 1).foreach((row) => {
    while (!existsSync(gate));
    oddPart(row);
  });
  const cancelled = expect(job).rejects.toMatchObject({ code: "CANCELLED" });
  await expect.poll(stack, { timeout: 20_000 }).toContain("record: 7");
  writeFileSync(gate, "");
  await expect.poll(stack, { timeout: 20_000 }).toMatch(/record: 0.*at oddPart/);
  await vc.stop();
  await cancelled;
  expect(readFileSync(profileFile, "utf8")).toMatch(/"functionName":"oddPart"[^}]*stuck-tasks/);
});

describe("a local master", () => {
  let vc: VolleyContext;
  beforeAll(async () => {
    vc = await VolleyContext.create({ master: "local[1]" });
  });
  afterAll(() => vc.stop());

  type Action = (rows: RDD<string>, parse: (text: string) => unknown) => Promise<unknown>;

  async function countCalls(context: VolleyContext, action: Action): Promise<number> {
    const path = join(directory, "calls");
    writeFileSync(path, "");
    const parse = (text: string) => {
      appendFileSync(path, "x");
      return JSON.parse(text);
    };
    await expect(action(context.parallelize(["{"], 1), parse)).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED" });
    return readFileSync(path).length;
  }

  it.each<[string, Action]>([
    ["a malformed row", (rows, parse) => rows.map(parse).collect()],
    ["a TypeError", (rows, parse) => rows.map(() => (parse("null") as string).length).collect()],
    ["mapPartitions", (rows, parse) => rows.mapPartitions((all) => Array.from(all, parse)).collect()],
    [
      "a map after calls",
      (rows, parse) =>
        rows
          .mapAsync(async (row) => row)
          .map(parse)
          .collect(),
    ],
    ["a call", (rows, parse) => rows.mapAsync(async (row) => parse(row)).collect()],
    [
      "an asynchronous partition",
      (rows, parse) => rows.foreachPartitionAsync(async () => void parse(await Promise.resolve("{"))),
    ],
    ["a missing file", (rows, parse) => rows.map(() => readFileSync(`/missing/${parse("1")}`)).collect()],
  ])("gives %s one attempt", async (_, action) => {
    expect(await countCalls(vc, action)).toBe(1);
  });

  it("makes the attempts that the user has asked for", async () => {
    await using patient = await VolleyContext.create({ master: "local[1]", maxTaskAttempts: 4 });
    expect(await countCalls(patient, (rows, parse) => rows.map(parse).collect())).toBe(4);
  });

  it("rejects a barrier that can never start", async () => {
    const rows = vc
      .range(0, 2, 1, 2)
      .barrier()
      .mapPartitions((all) => all);
    await expect(rows.count()).rejects.toThrow("needs 2 slots at once, but the master has only 1");
  });
});
