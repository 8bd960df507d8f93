/** The answers of real stores that emulators never give. cloud-stores.long.test.ts runs whole suites behind the same rules. */

import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Stores } from "@volley/storage/stores.js";
import { describe, expect, it, onTestFinished } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";
import { startMemoryS3 } from "../../kit/memory-s3.ts";
import { type Answer, behindProxy, type Call, type Rule } from "../../kit/service-proxy.ts";
import * as rules from "../../kit/service-rules.ts";

async function startBehind(...given: Rule[]) {
  const calls: Call[] = [];
  const record: Rule = (call, next) => {
    calls.push(call);
    return next(call);
  };
  const server = await behindProxy(await startMemoryS3(), record, ...given);
  onTestFinished(() => server.stop());
  return { server, calls };
}

function openStore(options: VolleyOptions) {
  const stores = Stores.onDriver(options);
  onTestFinished(() => stores.close());
  return stores.cloud;
}

describe("S3", () => {
  const path = "s3://test/file";
  const directory = "s3://test/job";
  const isCompletion = ({ method, url }: Call) => method === "POST" && url.searchParams.has("uploadId");

  async function upload(...given: Rule[]) {
    const { server, calls } = await startBehind(...given);
    const client = openStore(server.options()).clientOf(path);
    const open = { path, uploadId: await client.startUpload(path, directory) };
    const parts = [await client.uploadPart(open, directory, 1, Buffer.from("rows"))];
    const isCompleted = await client.completeUpload({ ...open, parts, bytes: 4 }, directory, { version: undefined });
    return { isCompleted, calls };
  }

  it("finds an object in an opt-in region", async () => {
    const { server } = await startBehind(rules.optInRegion());
    await server.put("file", "rows");
    expect(await openStore(server.options()).head(path)).toMatchObject({ size: 4 });
  });

  it.each([301, 400])("sends no body twice after a redirect with status %d", async (status) => {
    const redirect: Rule = async (call, next) => {
      const answer = await next(call);
      return answer.status === 400 ? { ...answer, status } : answer;
    };
    const { isCompleted, calls } = await upload(redirect, rules.optInRegion(), rules.objectLock);
    expect([isCompleted, calls.map(({ method }) => method)]).toEqual([true, ["POST", "POST", "PUT", "POST"]]);
  });

  it("does not repeat a conditional completion after status 409", async () => {
    const conflict = rules.s3Error(409, "ConditionalRequestConflict");
    const { isCompleted, calls } = await upload(async (call, next) => (isCompletion(call) ? conflict : next(call)));
    expect([isCompleted, calls.filter(isCompletion).length]).toEqual([false, 1]);
  });

  it("repeats an InternalError that has status 400, as SDK 3.750 reports it", async () => {
    const errors = [rules.s3Error(400, "InternalError")];
    const { isCompleted } = await upload(async (call, next) => (isCompletion(call) && errors.pop()) || next(call));
    expect([isCompleted, errors]).toEqual([true, []]);
  });

  it("writes to a directory bucket, and lists it from a name on", async () => {
    const { server } = await startBehind(rules.directoryBucket);
    const [store, log] = [openStore(server.options()), `s3://test${rules.DIRECTORY_BUCKET_SUFFIX}/log`];
    for (const name of ["1", "2", "3"]) await store.write(`${log}/${name}`, Buffer.from(name));
    expect(await store.list(log, "1")).toEqual(["2", "3"]);
  });

  it("creates the session of a directory bucket again after a failure", async () => {
    let failures = 0;
    const throttle: Rule = async (call, next) => (failures-- > 0 ? rules.s3Error(503, "SlowDown") : next(call));
    const { server } = await startBehind(throttle, rules.directoryBucket);
    const Bucket = `test${rules.DIRECTORY_BUCKET_SUFFIX}`;
    failures = 2;
    expect(await openStore(server.options()).list(`s3://${Bucket}/log`)).toEqual([]);
  });

  it("refuses to leave out a key with two slashes, and reads it by its URL", async () => {
    const { server } = await startBehind();
    const keys = [
      "logs/a.txt",
      "logs//b.txt",
      "t/day=1//a.txt",
      "t/day=2/a.txt",
      "ok/a.txt",
      "ok//_SUCCESS",
      "/top.txt",
    ];
    for (const key of keys) await server.put(key, key);
    await using vc = await VolleyContext.create({ master: "local[1]", ...server.options() });
    const read = (path: string) => vc.textFile(`s3://test/${path}`).collect();
    for (const path of ["logs", "logs/*.txt"]) await expect(read(path)).rejects.toThrow("logs//b.txt has two slashes");
    await expect(read("t/**/*.txt")).rejects.toThrow("day=1//a.txt has two slashes");
    await expect(read("*.txt")).rejects.toThrow("test//top.txt has two slashes");
    expect([await read("logs//b.txt"), await read("ok")]).toEqual([["logs//b.txt"], ["ok/a.txt"]]);
  });
});

it("keeps the explanation of status 403", async () => {
  const retention = { status: 403, body: '{"error":{"message":"it is subject to a retention policy."}}' };
  const { server } = await startBehind(async ({ url }) =>
    url.pathname.startsWith("/storage/") ? retention : rules.s3Error(403, "AccessDenied", "no kms:Decrypt"),
  );
  const store = openStore({ ...server.options(), gcs: { endpoint: server.endpoint, projectId: "test" } });
  await expect(store.read("s3://test/a")).rejects.toThrow("403 (AccessDenied): no kms:Decrypt. Check");
  await expect(store.head("s3://test/a")).rejects.toThrow("status 403. Check");
  await expect(store.removeObjects(["gs://test/a"])).rejects.toThrow("403: it is subject to a retention policy. Check");
});

it("recognizes its own composed object in Google Cloud Storage after a lost answer", async () => {
  let object: object | undefined;
  const { server } = await startBehind(rules.lostAnswers(), async ({ method, body }) => {
    if (method === "POST" && object !== undefined) return { status: 412 };
    object ??= JSON.parse(String(body)).destination;
    return { status: 200, body: JSON.stringify(object) };
  });
  const path = "gs://test/file";
  const client = openStore({ gcs: { endpoint: server.endpoint, projectId: "test" } }).clientOf(path);
  const complete = (uploadId: string) =>
    client.completeUpload({ path, uploadId, parts: [""], bytes: 1 }, "gs://test/job", { version: undefined });
  expect([await complete("own"), await complete("other")]).toEqual([true, false]);
});

describe("Azure", () => {
  const path = "az://test/file";

  async function startAzure(...given: Rule[]) {
    const { server, calls } = await startBehind(...given);
    return {
      store: openStore({ azure: { endpoint: `${server.endpoint}/a`, account: "a", sasToken: "sig=a" } }),
      calls,
    };
  }

  it.each([
    [4, ["BlockBlob"]],
    [300 << 20, ["bytes=0-268435455", "bytes=268435456-314572799", "blocklist"]],
  ])("replaces a file by %d bytes in one step, and never with Copy Blob", async (bytes, expected) => {
    const { store, calls } = await startAzure(rules.asynchronousCopies(), async () => ({
      status: 201,
    }));
    const upload = { path, uploadId: "id", parts: [], bytes };
    expect(await store.clientOf(path).completeUpload(upload, "az://test/job", { version: '"old"' })).toBe(true);
    const kindOf = ({ headers, url }: Call) =>
      headers["x-ms-blob-type"] ?? headers["x-ms-source-range"] ?? url.searchParams.get("comp");
    expect(calls.map(kindOf)).toEqual(expected);
    expect(calls.at(-1)!.headers).toMatchObject({ "if-match": '"old"', "x-ms-meta-volley_write": "id" });
  });

  it("removes a real directory", async () => {
    const directories = new Set(["table", "table/day=1"]);
    const noBlobs: Answer = { status: 200, body: "<EnumerationResults><Blobs/></EnumerationResults>" };
    const { store } = await startAzure(rules.hierarchicalNamespace(directories), async () => noBlobs);
    await store.removeObjects(["az://test/table/", "az://test/table/day=1/"]);
    expect([...directories]).toEqual([]);
  });

  it("refuses to write to a name with a final dot", async () => {
    const { store, calls } = await startAzure();
    await expect(store.write("az://test/company=Acme Inc./a", Buffer.alloc(0))).rejects.toThrow("drops a dot");
    await expect(store.clientOf(path).startUpload(`${path}.`, "az://test/job")).rejects.toThrow("drops a dot");
    expect(calls).toEqual([]);
  });
});

it("reads, appends to and replaces a partition whose final dot is not escaped, as earlier versions wrote it", async () => {
  const table = mkdtempSync(join(tmpdir(), "volley-final-dot-"));
  onTestFinished(() => rmSync(table, { recursive: true }));
  mkdirSync(join(table, "company=Acme Inc."));
  writeFileSync(join(table, "company=Acme Inc./part-00000.json"), '{"n":1}\n');
  await using vc = await VolleyContext.create({ master: "local[1]" });
  const company = "Acme Inc.";
  const saveAndRead = async (n: number, mode: "append" | "overwritePartitions") => {
    await vc.parallelize([{ company, n }], 1).saveAsJsonFile(table, { mode });
    const rows = await vc.jsonFile<{ company: string; n: number }>(table).collect();
    return rows.map((row) => `${row.company} ${row.n}`).sort();
  };
  expect(await saveAndRead(2, "append")).toEqual(["Acme Inc. 1", "Acme Inc. 2"]);
  expect(await saveAndRead(3, "overwritePartitions")).toEqual(["Acme Inc. 3"]);
  expect(readdirSync(table).sort()).toEqual(["_SUCCESS", "company=Acme Inc%2E"]);
});
