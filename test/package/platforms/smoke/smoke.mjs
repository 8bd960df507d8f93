/**
 * The smoke test of the installed package. It uses every library, and whatever depends on the platform: paths, file
 * systems and processes. It needs only Node, and writes to its working directory, which must be empty.
 * test/package/platforms/run.ts installs the package and runs this file.
 */
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, parse, resolve } from "node:path";
import { after, before, describe, it } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { clusterStatus, startMaster } from "volley/cluster";
import { startReplica } from "volley/consensus";
import { fileSystem } from "volley/extend";
import { Graph } from "volley/graph";
import { mapReduce, textInput } from "volley/mapreduce";
import { linearRegression, loadModel, pipeline, vectorAssembler } from "volley/ml";
import { postgresQuery } from "volley/postgres";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, fileSink, fileSource, readStream } from "volley/streaming";
import { sharedContext } from "volley/testing";
import { z } from "zod";
import { double } from "./helper.mjs";

/** `--bucket` is the URL of an empty directory in a cloud store, whose credentials are in the environment. */
const { bucket } = parseArgs({ options: { bucket: { type: "string" } } }).values;
const THIS_FILE = fileURLToPath(import.meta.url);
const PROJECT = dirname(THIS_FILE);
const IS_WINDOWS = process.platform === "win32";
const SECRET = "the secret that all parts of the smoke test share";

const Sale = z.object({ id: z.number(), country: z.string() });
const sales = (...countries) => countries.map((country, id) => ({ id, country }));
const BY_COUNTRY = { schema: Sale, partitionBy: ["country"] };

function write(path, text) {
  fs.mkdirSync(dirname(path), { recursive: true });
  fs.writeFileSync(path, text);
}

function ignoresCase(directory) {
  const probe = fs.mkdtempSync(join(directory, "probe-"));
  write(join(probe, "a"), "");
  const found = fs.existsSync(join(probe, "A"));
  fs.rmSync(probe, { recursive: true });
  return found;
}
const IGNORES_CASE = ignoresCase(".");

/** Compares without regard to the order of the rows or of their fields. */
function assertRows(actual, expected) {
  const strings = (rows) => rows.map((row) => JSON.stringify(row, Object.keys(row).sort())).sort();
  assert.deepEqual(strings(actual), strings(expected));
}

function isRunning(pid) {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

async function until(condition) {
  while (!(await condition())) await delay(50);
}

async function freePort() {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

function volley(args, input = "") {
  const command = join(PROJECT, "node_modules/volley/bin/volley.js");
  return spawnSync(process.execPath, [command, ...args], { input, encoding: "utf8" });
}

describe("on one context", () => {
  const shared = sharedContext({ before, after }, { logLevel: "error" });
  const rdd = (rows) => shared.vc.parallelize(rows, 2);
  const lines = async (path) => (await shared.vc.textFile(path).collect()).sort();
  const parquet = (path) => shared.vc.parquetFile(path, { schema: Sale }).collect();
  const delta = (path) => shared.vc.deltaTable(path, { schema: Sale }).collect();
  let sql;
  const session = async () => (sql ??= await SqlSession.create(shared.vc));

  describe("jobs", () => {
    it("shuffles, sorts and caches", async () => {
      const pairs = shared.vc.range(0, 10_000).map((n) => [n % 3, 1]);
      const counts = pairs.reduceByKey((a, b) => a + b).cache();
      assert.deepEqual(await counts.sortByKey().values().collect(), [3334, 3333, 3333]);
      assert.equal(await counts.count(), 3);
    });

    it("captures an imported function and a package, and imports a module in a task", async () => {
      const parsed = rdd([1, 2]).map((n) => z.number().parse(double(n)));
      assert.deepEqual(await parsed.collect(), [2, 4]);
      const imported = rdd([1, 2]).mapAsync(async (n) => (await import("./helper.mjs")).double(n));
      assert.deepEqual(await imported.collect(), [2, 4]);
    });

    it("shows the user's line in an error", async () => {
      const failing = rdd([1]).map((n) => n.missing.field);
      await assert.rejects(failing.collect(), ({ details, message }) => {
        assert.equal(details.place.file, THIS_FILE);
        assert.match(details.codeFrame, /> +\d+ \| +const failing = /);
        assert.match(message, /during collect at smoke\.mjs:\d+/);
        return true;
      });
      assert.throws(
        () => rdd([1]).map(5),
        ({ stack }) => /^ +at .*smoke\.mjs:/.test(stack.split("\n")[1]),
      );
    });

    it("checkpoints and memoizes", async () => {
      shared.vc.setCheckpointDir(resolve("checkpoints"));
      const numbers = rdd([1, 2, 3]).map(double);
      numbers.checkpoint();
      for (let run = 0; run < 2; run++) assert.equal(await numbers.sum(), 12);
      const memoize = { path: join("memo", "v1"), key: (n) => n };
      const ids = rdd([1, 2]).mapAsync(async () => crypto.randomUUID(), { memoize });
      assert.deepEqual(await ids.collect(), await ids.collect());
    });
  });

  describe("paths", () => {
    before(() => {
      write("in put/a.txt", "a\r\n");
      write("in put/b.txt", "b\n");
      write("in put/deep/é [1].txt", "c\n");
    });

    it("reads paths, lists, patterns and file URLs, relative and absolute", async () => {
      const url = pathToFileURL("in put").href;
      const both = [
        "in put/*.txt",
        join("in put", "*.txt"),
        resolve("in put", "?.txt"),
        resolve("in put", "{a,b}.txt").replaceAll("\\", "/"),
        `${resolve("in put/a.txt")},${resolve("in put/b.txt")}`,
        `{${resolve("in put/a.txt")},${resolve("in put/b.txt")}}`,
        `${url}/*.txt`,
      ];
      for (const path of both) assert.deepEqual(await lines(path), ["a", "b"], path);
      assert.deepEqual(await lines(resolve("in put", "**", "*.txt")), ["a", "b", "c"]);
      assert.deepEqual(await lines(pathToFileURL("in put/deep/é [1].txt")), ["c"]);
      assert.deepEqual(await lines(resolve("in put/deep/é [1].txt")), ["c"]);
    });

    it("gives the paths of files with slashes", async () => {
      const files = await fileSystem(shared.vc).listFiles(join("in put", "a.txt"));
      assert.equal(files[0].path, resolve("in put/a.txt").replaceAll("\\", "/"));
    });

    it("reports a missing file, and protects the working directory", async () => {
      await assert.rejects(lines(resolve("in put/c.txt")), { code: "FILE_NOT_FOUND", message: /did you mean/ });
      for (const path of [".", resolve(".."), parse(resolve(".")).root])
        await assert.rejects(rdd(["a"]).saveAsTextFile(path, { mode: "append" }), { code: "INVALID_ARGUMENT" });
    });

    it("reports a drive that does not exist", { skip: !IS_WINDOWS }, async () => {
      const drive = [..."QRSTUV"].find((letter) => !fs.existsSync(`${letter}:\\`));
      await assert.rejects(lines(`${drive}:\\a\\b`), { code: "FILE_NOT_FOUND" });
      await assert.rejects(rdd(["a"]).saveAsTextFile(`${drive}:\\a\\b`), { code: "OUTPUT_FAILED" });
    });
  });

  describe("saves", () => {
    it("creates, appends to and overwrites a directory, also from itself", async () => {
      const path = resolve("out", "text");
      await rdd(["a", "b"]).saveAsTextFile(pathToFileURL(path));
      await assert.rejects(rdd(["x"]).saveAsTextFile(path), { code: "OUTPUT_EXISTS" });
      await Promise.all(["c", "d"].map((line) => rdd([line]).saveAsTextFile(path, { mode: "append" })));
      const upper = shared.vc.textFile(path).map((line) => line.toUpperCase());
      await upper.saveAsTextFile(path, { mode: "overwrite" });
      assert.deepEqual(await lines(path), ["A", "B", "C", "D"]);
      assert.deepEqual(fs.readdirSync("out"), ["text"]);
    });

    for (const [format, save] of Object.entries({
      csv: "saveAsCsvFile",
      json: "saveAsJsonFile",
      parquet: "saveAsParquetFile",
      arrow: "saveAsArrowFile",
    })) {
      it(`keeps the partition columns of ${format} files`, async () => {
        const rows = sales("fr", "Acme Inc.", "Acme Inc", "x ", 'a/b\\c:d*e?"<>|', "été");
        await rdd(rows)[save](join("tables", format), BY_COUNTRY);
        for (const path of [join("tables", format), resolve("tables", format, "country=*")])
          assertRows(await shared.vc[`${format}File`](path, { schema: Sale }).collect(), rows);
      });
    }

    it("appends to partitions and replaces them", async () => {
      const path = resolve("backfill");
      await rdd(sales("fr", "de")).saveAsParquetFile(path, BY_COUNTRY);
      await rdd(sales("de", "it")).saveAsParquetFile(path, { mode: "append" });
      await rdd(sales("de")).saveAsParquetFile(path, { mode: "overwritePartitions" });
      await rdd([{ id: 7 }]).saveAsParquetFile(join(path, "country=it"), { mode: "overwrite" });
      assertRows(await parquet(path), [...sales("fr"), ...sales("de"), { id: 7, country: "it" }]);
    });

    it("saves a single file and replaces it", async () => {
      for (const country of ["fr", "de"])
        await rdd(sales(country)).saveAsCsvFile(resolve("one", "a.csv"), { singleFile: true, mode: "overwrite" });
      assert.equal(fs.readFileSync("one/a.csv", "utf8"), "id,country\n0,de\n");
      assert.deepEqual(fs.readdirSync("one"), ["a.csv"]);
    });

    it("lets one of several writers create an object", async () => {
      const directory = fileSystem(shared.vc).directory("objects");
      const created = await Promise.all([0, 1, 2, 3].map((n) => directory.create("log/0", Uint8Array.of(n))));
      assert.equal(created.filter(Boolean).length, 1);
      assert.deepEqual([...(await directory.read("log/0"))], [created.indexOf(true)]);
      assert.deepEqual(fs.readdirSync("objects/log"), ["0"]);
    });

    it("takes over the output of a killed driver, whose executors end", async () => {
      const child = spawn(process.execPath, [join(PROJECT, "endless-save.mjs"), "killed"], { stdio: "ignore" });
      const exited = once(child, "exit");
      await until(() => child.exitCode !== null || fs.existsSync("killed.pid"));
      child.kill("SIGKILL");
      await exited;
      const executor = Number(fs.readFileSync("killed.pid", "utf8"));
      await until(() => !isRunning(executor));
      await rdd(["a"]).saveAsTextFile("killed");
      assert.deepEqual(await lines("killed"), ["a"]);
    });
  });

  describe(`partition values that differ only in case, which this file system ${IGNORES_CASE ? "ignores" : "respects"}`, () => {
    const upper = sales("US");
    const lower = [{ id: 5, country: "us" }];
    const frame = async (rows) => (await session()).createDataFrame(rdd(rows), Sale);

    /** Checks that the save keeps both values apart, or that it fails and leaves `before`. */
    async function assertApart(save, read, before) {
      if (IGNORES_CASE) await assert.rejects(save, { code: "OUTPUT_FAILED", message: /country=US and country=us/ });
      else await save;
      assertRows(await read(), IGNORES_CASE ? before : [...upper, ...lower]);
    }
    const ifSaved = (path, read) => () => (fs.existsSync(path) ? read(path) : []);

    it("in one save", async () => {
      const save = rdd([...upper, ...lower]).saveAsParquetFile("case-new", BY_COUNTRY);
      await assertApart(save, ifSaved("case-new", parquet), []);
    });

    it("in one SQL query", async () => {
      const rows = (await frame([...upper, ...lower])).repartition(1);
      await assertApart(rows.write.parquet("case-sql", { partitionBy: ["country"] }), ifSaved("case-sql", parquet), []);
    });

    for (const mode of ["append", "overwritePartitions"]) {
      it(`with the mode ${mode}`, async () => {
        const path = `case-${mode}`;
        await rdd(upper).saveAsParquetFile(path, BY_COUNTRY);
        await assertApart(rdd(lower).saveAsParquetFile(path, { mode }), () => parquet(path), upper);
      });
    }

    it("in the path of the save", async () => {
      await rdd(upper).saveAsParquetFile("case-path", BY_COUNTRY);
      const save = rdd([{ id: 5 }]).saveAsParquetFile("case-path/country=us", { mode: "overwrite" });
      await assertApart(save, () => parquet("case-path"), upper);
    });

    it("in a Delta table", async () => {
      await rdd(upper).saveAsDeltaTable("case-delta", BY_COUNTRY);
      await assertApart(
        rdd(lower).saveAsDeltaTable("case-delta", { mode: "append" }),
        () => delta("case-delta"),
        upper,
      );
      assert.equal(fs.readdirSync("case-delta/country=US").length, 1);
    });

    it("two spellings of a target wait for each other", { skip: !IGNORES_CASE }, async () => {
      await rdd(["a"]).saveAsTextFile("spelled");
      const paths = ["spelled", "SPELLED", "Spelled"];
      await Promise.all(paths.map((path) => rdd([path]).saveAsTextFile(path, { mode: "append" })));
      assert.deepEqual(await lines("spelled"), ["a", ...paths].sort());
    });
  });

  /** Writes, changes and vacuums a Delta table. */
  async function checkDeltaTable(path) {
    await rdd(sales("fr", "Acme Inc.")).saveAsDeltaTable(path, BY_COUNTRY);
    const appended = [2, 3].map((id) => ({ id, country: "de" }));
    await Promise.all(appended.map((row) => rdd([row]).saveAsDeltaTable(path, { mode: "append" })));
    const table = DeltaTable.forPath(await session(), path);
    await table.upsert(rdd([{ id: 0, country: "Beta Ltd." }]), { key: ["id"] });
    const removed = await table.vacuum({ retainHours: 0, force: true });
    assert.equal(removed.length, 1);
    assert.match(removed[0], /^country=fr\/part-/);
    const rows = [...sales("Beta Ltd.", "Acme Inc."), ...appended];
    assertRows(await delta(path), rows);
    assertRows(await (await session()).read.delta(path).collect(), rows);
    assert.equal((await table.history()).length, 4);
  }

  describe("libraries", () => {
    it("Delta Lake", () => checkDeltaTable(resolve("lake", "sales")));

    it("Delta Lake, with the file URLs of a shallow clone", async () => {
      await rdd(sales("fr")).saveAsDeltaTable("source", { schema: Sale });
      const commit = "_delta_log/00000000000000000000.json";
      const log = fs.readFileSync(join("source", commit), "utf8");
      write(join("clone", commit), log.replaceAll('"path":"', `"path":"${pathToFileURL("source").href}/`));
      await assert.rejects(delta("clone"), { code: "PATH_NOT_ALLOWED" });
      assertRows(await shared.vc.deltaTable("clone", { allowedRoots: [resolve("source")] }).collect(), sales("fr"));
    });

    it("a cloud store", { skip: bucket === undefined && "there is no --bucket" }, async () => {
      const rows = sales("US", "us");
      await rdd(rows).saveAsParquetFile(`${bucket}/plain`, BY_COUNTRY);
      await shared.vc
        .parquetFile(`${bucket}/plain`)
        .saveAsParquetFile(`${bucket}/plain`, { ...BY_COUNTRY, mode: "overwrite" });
      assertRows(await parquet(`${bucket}/plain/*`), rows);
      const frame = (await session()).read.parquet(`${bucket}/plain`).repartition(1);
      await frame.write.parquet(`${bucket}/sql`, { partitionBy: ["country"] });
      assertRows(await parquet(`${bucket}/sql`), rows);
      await rdd(rows).saveAsCsvFile(`${bucket}/one.csv`, { singleFile: true });
      assertRows(await shared.vc.csvFile(`${bucket}/one.csv`, { schema: Sale }).collect(), rows);
      await checkDeltaTable(`${bucket}/delta`);
    });

    for (const distribute of [false, true]) {
      it(`volley/sql, ${distribute ? "in stages" : "as one query"}`, async () => {
        const own = await SqlSession.create(shared.vc, distribute ? { distribute: "always" } : {});
        const path = resolve(`sql [${distribute}]`);
        write("orders.csv", "id,country\n0,fr\n1,Acme Inc.\n2,fr\n");
        await own.read.csv(resolve("orders.c*")).write.parquet(path, { partitionBy: ["country"] });
        own.read.parquet(path).createOrReplaceTempView("orders");
        assertRows(await own.sql("select country, count(*) as id from orders group by all").collect(), [
          { id: 2, country: "fr" },
          { id: 1, country: "Acme Inc." },
        ]);
        await own.read
          .parquet(path)
          .where((c) => c.id.gt(0))
          .write.parquet(path, { mode: "overwrite" });
        assert.equal(await own.read.parquet(path).count(), 2);
      });
    }

    it("volley/streaming, which continues from its checkpoint", async () => {
      const run = async (sink, checkpoint) => {
        const source = fileSource(resolve("events"), { format: "json", schema: Sale });
        const options = { sink, checkpointLocation: resolve(checkpoint), trigger: { availableNow: true } };
        await (await readStream(shared.vc, source).writeStream(options)).awaitTermination();
      };
      const rows = sales("fr", "de");
      for (const { id, country } of rows) {
        write(`events/country=${country}/${id}.json`, JSON.stringify({ id }));
        await run(fileSink(resolve("batches"), { format: "parquet", schema: Sale }), "to-files");
        await run(deltaSink(resolve("streamed"), { schema: Sale }), "to-delta");
      }
      assertRows(await parquet(resolve("batches")), rows);
      assertRows(await parquet(resolve("batches", "batch-*")), rows);
      assertRows(await delta("streamed"), rows);
    });

    it("volley/ml", async () => {
      const points = rdd([1, 2, 3, 4].map((x) => ({ x, y: 2 * x })));
      const features = pipeline().add(vectorAssembler({ inputCols: ["x"], outputCol: "features" }));
      const model = await features.add(linearRegression({ labelCol: "y" })).fit(points);
      await model.save(resolve("model"));
      const { prediction } = (await loadModel(shared.vc, resolve("model"))).toFunction()({ x: 10 });
      assert.equal(Math.round(prediction), 20);
    });

    it("volley/graph", async () => {
      const edges = rdd([{ srcId: 1, dstId: 2, attr: 0 }]);
      const vertices = rdd([1, 2, 3].map((id) => [id, 0]));
      const components = await Graph.from(vertices, edges, 0).connectedComponents();
      assert.deepEqual(await components.vertices.sortByKey().values().collect(), [1, 1, 3]);
    });

    it("volley/mapreduce", async () => {
      write("words.txt", "to be or not\nto be\n");
      const wordCount = mapReduce({
        mapper: (_position, line) => line.split(" ").map((word) => [word, 1]),
        reducer: (word, counts) => [[word, [...counts].length]],
      });
      await wordCount.save(textInput(shared.vc, resolve("words.txt")), resolve("counts"));
      assert.deepEqual(await lines("counts"), ["be\t2", "not\t1", "or\t1", "to\t2"]);
    });

    it("volley/postgres loads its driver in a task, and reports that there is no server", async () => {
      const rows = postgresQuery(shared.vc, { url: "postgres://user@127.0.0.1:1/none", query: "SELECT 1" });
      await assert.rejects(rows.collect(), { code: "POSTGRES_UNAVAILABLE" });
    });
  });
});

describe("processes", () => {
  it("spills, replaces a killed executor, decommissions one, and stops a busy one", async () => {
    const localDir = fs.mkdtempSync(join(tmpdir(), "smoke-"));
    const options = {
      master: "local-cluster[2,1,32]",
      localDir,
      reportFile: resolve("report.html"),
      logLevel: "error",
    };
    const vc = await VolleyContext.create({ ...options, eventLogDir: resolve("event logs") });
    const pids = new Set();
    try {
      const padded = vc.range(0, 200_000).map((n) => `${(n * 7919) % 200_000}`.padStart(200, "0"));
      const [first] = await padded.sortBy((text) => text).take(1);
      assert.equal(Number(first), 0);
      const pidsOfTasks = () => vc.range(0, 8, 1, 8).map(() => process.pid);
      const [victim] = await pidsOfTasks().collect();
      process.kill(victim, "SIGKILL");
      for (const pid of await pidsOfTasks().collect()) pids.add(pid);
      const ids = () => vc.statusTracker.getExecutorInfos().map(({ executorId }) => executorId);
      await until(() => ids().length === 2);
      const [leaving] = ids();
      assert.equal(vc.killExecutor(leaving), true);
      await until(() => !ids().includes(leaving));
      const marker = resolve("busy");
      const busy = vc.parallelize([0], 1).foreach(() => {
        fs.writeFileSync(`${marker}.new`, String(process.pid));
        fs.renameSync(`${marker}.new`, marker);
        for (;;);
      });
      busy.catch(() => {});
      await until(() => fs.existsSync(marker));
      pids.add(Number(fs.readFileSync(marker, "utf8")));
    } finally {
      await vc.stop();
    }
    assert.deepEqual([...pids].filter(isRunning), []);
    assert.deepEqual(fs.readdirSync(localDir), []);
    assert.match(fs.readFileSync("report.html", "utf8"), /<html/);
    fs.rmdirSync(localDir);
  });

  it("volley/consensus, which recovers its log and locks its directory", async () => {
    const stateMachine = { initial: () => 0, apply: (total, add) => ({ state: total + add, result: total + add }) };
    const start = (port) =>
      startReplica({ id: "a", peers: { a: `http://127.0.0.1:${port}` }, dir: "replica", secret: SECRET, stateMachine });
    const port = await freePort();
    for (const total of [3, 6]) {
      const replica = await start(port);
      try {
        assert.equal(await replica.propose(3), total);
        const second = start(await freePort()).then((other) => other.close());
        await assert.rejects(second, { code: "DATA_DIR_IN_USE" });
      } finally {
        await replica.close();
      }
    }
  });

  it("volley/cluster starts a master", async () => {
    const master = await startMaster({ secret: SECRET, dir: "master", host: "127.0.0.1", port: 0, uiPort: 0 });
    try {
      const status = await clusterStatus({
        master: `volley://${master.address.replace(/^\w+:\/\//, "")}`,
        secret: SECRET,
      });
      assert.deepEqual(status.workers, []);
    } finally {
      await master.close();
    }
  });

  it("rejects a cluster master on Windows", { skip: !IS_WINDOWS }, async () => {
    await assert.rejects(VolleyContext.create({ master: "external", secret: SECRET }), { code: "INVALID_OPTION" });
  });

  it("volley run maps an error to its line in a TypeScript file", () => {
    const { status, stderr } = volley(["run", join(PROJECT, "failing.ts")]);
    assert.equal(status, 1, stderr);
    assert.ok(stderr.includes(`at ${join(PROJECT, "failing.ts")}:10:`), stderr);
    assert.match(stderr, /> 10 \|/);
  });

  it("volley shell runs a job", () => {
    const { stdout, stderr } = volley(["shell"], "await vc.range(0, 10).map((n: number) => n * 2).sum()\n");
    assert.match(stdout, /^90$/m, stderr);
  });
});
