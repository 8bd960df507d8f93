/** Runs the programs of the guide that need a server, other processes or a test runner. A block names one as `setup=`. */

import { execFile } from "node:child_process";
import { renameSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, vi } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { unpackSparkTables } from "../../data/delta/kit.ts";
import { startCatalog, writeWithPyiceberg } from "../../data/iceberg/catalog.ts";
import { CLOUD_SERVERS } from "../../kit/cloud-servers.ts";
import { startMariaDb, startMongoDb } from "../../kit/databases.ts";
import { freePort } from "../../kit/free-port.ts";
import { startMinio } from "../../kit/minio.ts";
import { startPostgres } from "../../kit/postgres.ts";
import { startBroker } from "../../streaming/kafka/broker.ts";
import { guideBlocks, matchesStated, type Program } from "./guide.ts";
import { expectStatedOutput, type GuideProject } from "./guide-project.ts";

const PATIENTLY = { timeout: 60_000, interval: 100 };

/** Setups change only the addresses in a program, because fixed ports may be in use. */
export const SETUPS: Readonly<Record<string, (program: Program, project: GuideProject) => Promise<void>>> = {
  async s3(program, project) {
    const { client, env, stop } = await startMinio("logs");
    onTestFinished(stop);
    for (const Bucket of ["reports", "scratch"]) await client.createBucket({ Bucket });
    await client.putObject({ Bucket: "logs", Key: "2026-01/web.log.gz", Body: gzipSync("INFO up\nERROR down\n") });
    const source = program.source.replace("http://127.0.0.1:9000", env.AWS_ENDPOINT_URL!);
    // A program that passes the option `s3` must work without the AWS variables.
    const variables =
      source === program.source ? env : { KEY_ID: env.AWS_ACCESS_KEY_ID, KEY: env.AWS_SECRET_ACCESS_KEY };
    expectStatedOutput(program, await project.run(source, variables).ended);
  },

  gcs: (program, project) => runInCloud("gcs", program, project),
  azure: (program, project) => runInCloud("azure", program, project),

  /** Provides a table that Spark has written. */
  async delta(program, project) {
    const warehouse = unpackSparkTables(join(project.directory, "warehouse"));
    renameSync(join(warehouse, "history"), join(warehouse, "orders"));
    expectStatedOutput(program, await project.run(program.source).ended);
  },

  /** Provides a REST catalog with a table that pyiceberg has written. */
  async iceberg(program, project) {
    const catalog = await startCatalog();
    onTestFinished(catalog.stop);
    await writeWithPyiceberg(catalog, project.directory, "guide");
    const source = program.source.replace("http://localhost:8181", catalog.uri);
    expectStatedOutput(program, await project.run(source, { ...catalog.env, CATALOG_TOKEN: "token" }).ended);
  },

  /** The `sql` blocks of the page create the tables. */
  async postgres(program, project) {
    const database = await startPostgres();
    onTestFinished(database.stop);
    for (const { text } of blocksIn(program, "sql")) await database.sql(text);
    expectStatedOutput(program, await project.run(program.source, { DATABASE_URL: database.url }).ended);
  },

  /** Starts the servers whose variables the program reads. */
  async databases(program, project) {
    project.addClients();
    const MYSQL_URL = program.source.includes("MYSQL_URL") ? await startMariaDb() : undefined;
    const MONGODB_URL = program.source.includes("MONGODB_URL") ? await startMongoDb() : undefined;
    // Clients shift dates only outside UTC.
    const TZ = "America/Los_Angeles";
    expectStatedOutput(program, await project.run(program.source, { MYSQL_URL, MONGODB_URL, TZ }).ended);
  },

  async kafka(program, project) {
    const broker = await startBroker();
    onTestFinished(broker.stop);
    // Writes the words 0, 1 and 2, and then 0 again.
    for (const command of ["create words", "create counts", "begin words 0 3", "commit", "begin words 0 1", "commit"])
      await broker.run(command);
    const { output } = project.run(program.source.replace("localhost:9092", broker.address));
    await vi.waitFor(async () => {
      const records = await broker.run("read counts read_committed");
      const counts = Object.fromEntries(records.map((record) => record.split(" ").slice(1)));
      expect(counts, output.stderr).toEqual({ 0: "2", 1: "1", 2: "1" });
    }, PATIENTLY);
  },

  /** Runs the page's `volley secret` and `volley executor` commands too. */
  async executor(program, project) {
    const port = String(await freePort());
    const commands = blocksIn(program, "sh").map(({ text }) => text.replace("driver-host:7078", `127.0.0.1:${port}`));
    const start = (name: string) => {
      const words = commands
        .find((command) => command.startsWith(`npx volley ${name} `))!
        .trim()
        .split(" ");
      return project.volley(words.slice(2)).ended;
    };
    expect(await start("secret")).toMatchObject({ status: 0 });
    const executor = start("executor");
    expectStatedOutput(program, await project.run(program.source.replace("7078", port)).ended);
    expect(await executor).toMatchObject({ status: 0 });
  },

  async replicas({ source, stated }, project) {
    for (const port of ["7101", "7102", "7103"]) source = source.replace(`:${port}"`, `:${await freePort()}"`);
    project.write("main.ts", source);
    const replicas = ["a", "b", "c"].map((id) => project.volley(["run", "main.ts", id], { CLUSTER_SECRET: "guide" }));
    await Promise.all(replicas.map((replica) => replica.printed(/\n.*\n/)));
    const outputs = replicas.map(({ output }) => output.stdout);
    expect(outputs.filter((output) => !matchesStated(output, stated))).toEqual([]);
    expect(outputs.map((output) => /\d+/.exec(output)?.[0]).sort()).toEqual(["3", "6", "9"]);
  },

  async server(program, project) {
    const port = String(await freePort());
    const server = project.run(program.source.replace("8080", port));
    const response = await vi.waitFor(() => fetch(`http://127.0.0.1:${port}/ERROR`), PATIENTLY);
    expect(await response.text()).toBe("2");
    server.child.kill("SIGTERM");
    expectStatedOutput(program, await server.ended);
  },

  async vitest({ source }, project) {
    project.write("main.test.ts", source);
    const args = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--no-cache", "--reporter=tap-flat"];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: project.directory });
    expect(stdout).toMatch(/^ok 1 /m);
  },

  async "node-test"({ source }, project) {
    const passed = { status: 0, stdout: expect.stringMatching(/ pass [1-9]/) };
    expect(await project.run(source).ended).toMatchObject(passed);
  },
};

async function runInCloud(service: keyof typeof CLOUD_SERVERS, program: Program, project: GuideProject) {
  const { env, stop } = await CLOUD_SERVERS[service]();
  onTestFinished(stop);
  expectStatedOutput(program, await project.run(program.source, env).ended);
}

function blocksIn({ page }: Program, language: string) {
  return guideBlocks().filter((block) => block.page === page && block.language === language);
}
