/** The checks that matter only if a third save runs, or if a writer goes on in the middle of another's work. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { SaveMode } from "@volley/engine/rdd/rdd-context.js";
import { describe, expect, it, vi } from "vitest";
import type { CloudClient } from "../cloud/cloud-client.js";
import { CloudStore } from "../cloud/cloud-store.js";
import { JOB_OPEN, recordUpload, SAVE_STATE, startUpload } from "../cloud/uploads.js";
import { CloudListing } from "../listing/cloud-listing.js";
import { findFiles } from "../listing/list-files.js";
import { claimPath } from "./cloud-claim.js";
import { CloudCommit } from "./cloud-commit.js";
import JOURNALS from "./journals-0.1.0.json" with { type: "json" };
import { openOutput } from "./open-output.js";
import { recoverInput } from "./recover-input.js";

const TARGET = "s3://bucket/table";
const CHANGES = /write|remove|complete/;
type Objects = Map<string, Uint8Array>;

/** As in S3, a version follows from the contents. As in Google Cloud Storage, an upload is a copy of another object. */
function storeOf(objects: Objects, before: (request: string) => Promise<void> = async () => {}): CloudStore {
  const head = (path: string) => {
    const bytes = objects.get(path);
    return (
      bytes && { bytes, size: bytes.length, version: `v${Buffer.from(bytes)}`, modifiedMs: Date.now(), tag: undefined }
    );
  };
  const requests = {
    head,
    read: head,
    remove: (path: string) => void objects.delete(path),
    write(path: string, bytes: Uint8Array, condition?: { version: string | undefined }) {
      // As in MinIO, every condition holds for a missing object.
      if (condition !== undefined && objects.has(path) && condition.version !== head(path)?.version) return undefined;
      objects.set(path, bytes);
      return head(path)!.version;
    },
    listPage(directory: string, { isDeep = false }) {
      const names = [...objects.keys()]
        .filter((path) => path.startsWith(`${directory}/`))
        .map((path) => path.slice(directory.length + 1));
      const shown = new Set(names.sort().map((name) => (isDeep ? name : name.split("/")[0]!)));
      return { entries: Array.from(shown, (name) => ({ name, ...head(`${directory}/${name}`) })) };
    },
    startUpload: () => crypto.randomUUID(),
    completeUpload(
      { path, uploadId }: { path: string; uploadId: string },
      directory: string,
      condition?: { version: string | undefined },
    ) {
      if (condition !== undefined && condition.version !== head(path)?.version) return false;
      const part = objects.get(`${directory}/${uploadId}`);
      return part !== undefined && Boolean(objects.set(path, part));
    },
  };
  const delayed = Object.entries(requests).map(([name, send]) => [
    name,
    (...args: unknown[]) => before(name).then(() => Reflect.apply(send, undefined, args)),
  ]);
  const client = Object.fromEntries(delayed) as CloudClient;
  return Object.assign(new CloudStore(() => Promise.reject()), { clientOf: () => client });
}

/** Saves two files that contain `label`, and resolves with whether that has succeeded. */
async function save(store: CloudStore, mode: SaveMode, label: string): Promise<boolean> {
  const output = openOutput(TARGET, mode, { cloud: store, checkCancelled() {}, lockTimeoutMs: 0 });
  try {
    await output.begin();
    const files = [];
    for (const file of ["part-00000", "part-00001"]) {
      const upload = { ...(await startUpload(store, output.directory, file)), parts: [], bytes: 1 };
      await store.write(`${output.directory}/${upload.uploadId}`, Buffer.from(label));
      await recordUpload(store, output.directory, file, upload);
      files.push({ file, name: upload.path.slice(TARGET.length + 1), bytes: 1, crc32: 0, rows: 1 });
    }
    await output.commit(files);
    return true;
  } catch (error) {
    if (!VolleyError.is(error)) throw error;
    await output.abort();
    return false;
  }
}

async function read(objects: Objects): Promise<string> {
  const listing = new CloudListing(storeOf(objects));
  const files = await findFiles([TARGET], { subdirectories: "reject" }, listing, listing);
  return files
    .map(({ path }) => String(objects.get(path)))
    .sort()
    .join("");
}

/** Runs a save until it is about to send a request, or has ended. Its lease then expires. */
async function pausedSave(objects: Objects, mode: SaveMode, label: string, point: number, points = /./) {
  let remaining = point;
  let reach = () => {};
  let release = () => {};
  const reached = new Promise<void>((resolve) => (reach = resolve));
  const released = new Promise<void>((resolve) => (release = resolve));
  const store = storeOf(objects, async (request) => {
    if (remaining >= 0 && (!points.test(request) || remaining-- > 0)) return;
    reach();
    await released;
  });
  const outcome = save(store, mode, label);
  await Promise.race([reached, outcome]);
  objects.delete(claimPath(TARGET));
  const resume = () => {
    release();
    return outcome;
  };
  return { isPaused: remaining < 0, resume };
}

async function oldTable(): Promise<Objects> {
  const objects: Objects = new Map();
  await save(storeOf(objects), "append", "o");
  return objects;
}

describe.each(["append", "overwrite"] as const)("a paused %s", (modeOfA) => {
  it("goes on at every point of a save that has taken over", async () => {
    const modeOfB = modeOfA === "append" ? "overwrite" : "append";
    const modes = { a: modeOfA, b: modeOfB };
    const resultOf = (order: ("a" | "b")[]) =>
      [...order.reduce((rows, label) => (modes[label] === "append" ? rows : "") + label + label, "oo")].sort().join("");
    for (let first = 0, hasMore = true; hasMore; first++) {
      for (let second = 0, isPaused = true; isPaused; second++) {
        const objects = await oldTable();
        const a = await pausedSave(objects, modeOfA, "a", first, CHANGES);
        const b = await pausedSave(objects, modeOfB, "b", second, CHANGES);
        hasMore = a.isPaused;
        isPaused = b.isPaused;
        const saved = [...((await a.resume()) ? ["a" as const] : []), ...((await b.resume()) ? ["b" as const] : [])];
        expect([resultOf(saved), resultOf(saved.toReversed())], `points ${first} and ${second}`).toContain(
          await read(objects),
        );
      }
    }
  });

  it("leaves readers a whole state, and does not disturb later saves", async () => {
    const whole = ["oo", modeOfA === "append" ? "aaoo" : "aa"];
    for (let point = 0, isPaused = true; isPaused; point++) {
      const objects = await oldTable();
      const a = await pausedSave(objects, modeOfA, "a", point);
      isPaused = a.isPaused;
      const before = await read(objects).catch(async (error: unknown) => {
        expect(await recoverInput(error, storeOf(objects), undefined)).toBe(true);
        return read(objects);
      });
      expect(whole).toContain(before);
      expect([await save(storeOf(objects), "overwrite", "b"), await save(storeOf(objects), "append", "c")]).toEqual([
        true,
        true,
      ]);
      const hasSaved = await a.resume();
      expect(hasSaved ? ["bbcc", modeOfA === "append" ? "aabbcc" : "aa"] : ["bbcc"]).toContain(await read(objects));
    }
  });
});

it("a save that has lost its claim does not fence the save that holds it", async () => {
  for (let point = 0, isPaused = true; isPaused; point++) {
    const objects = await oldTable();
    const a = await pausedSave(objects, "append", "a", point);
    isPaused = a.isPaused;
    const b = openOutput(TARGET, "append", { cloud: storeOf(objects), checkCancelled() {} });
    await b.begin();
    await a.resume();
    await expect(b.commit([])).resolves.toEqual({ leftover: undefined });
  }
});

const FIRST_COMMIT = `_delta_log/${"0".repeat(20)}.json`;
const open = (cloud: CloudStore, mode: SaveMode, singleFile = false) =>
  openOutput(TARGET, mode, { cloud, checkCancelled() {}, lockTimeoutMs: 0, singleFile });

it.each([
  ["append", "", false],
  ["append", `/${FIRST_COMMIT}`, false],
  ["overwrite", `/inner/${FIRST_COMMIT}`, false],
  ["errorIfExists", "/other", false],
  ["errorIfExists", "", true],
] as const)("%s is refused because of the object table%s", async (mode, name, singleFile) => {
  const store = storeOf(new Map([[TARGET + name, Buffer.from("other")]]));
  await expect(open(store, mode, singleFile).begin()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
});

it("a save that finds its target complete changes nothing", async () => {
  const requests: string[] = [];
  const store = storeOf(await oldTable(), async (request) => void requests.push(request));
  await expect(open(store, "ignore").begin()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  expect(requests.join()).not.toMatch(CHANGES);
});

it("a running save keeps a new one out, and learns when it has been fenced", async () => {
  const objects: Objects = new Map();
  const running = open(storeOf(objects), "append");
  await running.begin();
  await expect(open(storeOf(objects), "errorIfExists").begin()).rejects.toThrow("another job is writing it");
  objects.delete(claimPath(TARGET));
  await save(storeOf(objects), "append", "b");
  await expect(running.confirmLease?.()).rejects.toThrow("lost its lease");
  await running.abort();
});

it("a planted journal removes nothing outside its target", async () => {
  const journal = { state: "committed", uploads: [], removed: ["s3://bucket/other"], manifest: "" };
  const objects: Objects = new Map([
    ["s3://bucket/other", Buffer.from("other")],
    [`${TARGET}/${SAVE_STATE}/planted/${JOB_OPEN}`, Buffer.from("")],
    [`${TARGET}/${SAVE_STATE}/planted/journal`, Buffer.from(JSON.stringify(journal))],
  ]);
  await expect(open(storeOf(objects), "append").begin()).rejects.toMatchObject({ code: "PATH_NOT_ALLOWED" });
  expect(objects.has("s3://bucket/other")).toBe(true);
});

// Each is the store of an overwrite that 0.1.0 did not finish. Never record them again.
it.each([
  ["prepared", "bboo"],
  ["committed", "aabb"],
] as const)("settles a journal that 0.1.0 left %s", async (state, rows) => {
  const objects: Objects = new Map(Object.entries(JOURNALS[state]).map(([path, text]) => [path, Buffer.from(text)]));
  expect(await save(storeOf(objects), "append", "b")).toBe(true);
  expect(await read(objects)).toBe(rows);
  expect([...objects.keys()].filter((path) => path.includes(SAVE_STATE))).toEqual([]);
});

it("leaves the journal of a newer version alone", async () => {
  const journal = { format: 2, state: "committed", uploads: [], removed: [`${TARGET}/old`], manifest: "" };
  const objects: Objects = new Map([
    [`${TARGET}/old`, Buffer.from("old")],
    [`${TARGET}/${SAVE_STATE}/newer/${JOB_OPEN}`, Buffer.from("")],
    [`${TARGET}/${SAVE_STATE}/newer/journal`, Buffer.from(JSON.stringify(journal))],
  ]);
  await expect(open(storeOf(objects), "append").begin()).rejects.toThrow("newer version of Volley");
  expect(objects.has(`${TARGET}/old`)).toBe(true);
});

it("a save that fails after its commit says so, and is finished later", async () => {
  const objects = await oldTable();
  let failures = 1;
  const store = storeOf(objects, async (request) => {
    if (request === "remove" && failures-- > 0) throw new Error("unavailable");
  });
  const output = open(store, "overwrite");
  await output.begin();
  await expect(output.commit([])).rejects.toThrow("do not repeat it");
  await output.abort();
  expect([...objects.keys()]).toEqual([`${TARGET}/_SUCCESS`]);
});

it("a save of one file checks its input and its target again when it commits", async () => {
  const objects: Objects = new Map();
  const store = storeOf(objects);
  const output = open(store, "errorIfExists", true);
  await output.begin();
  const upload = { ...(await startUpload(store, output.directory, "part-00000")), parts: [], bytes: 1 };
  await store.write(`${output.directory}/${upload.uploadId}`, Buffer.from("a"));
  await recordUpload(store, output.directory, "attempt", upload);
  const files = [{ file: "attempt", name: "part-00000", bytes: 1, crc32: 0, rows: 1 }];
  await expect(output.commit(files, () => Promise.reject(new Error("input changed")))).rejects.toThrow("input changed");
  await expect(output.commit(files, async () => void objects.set(TARGET, Buffer.from("b")))).rejects.toThrow();
  await expect(output.commit(files)).rejects.toThrow("already exists");
  expect(String(objects.get(TARGET))).toBe("b");
});

it("a job that commits just before another aborts it is finished, and not undone", async () => {
  const directory = `${TARGET}/${SAVE_STATE}/job`;
  const plan = { uploads: [{ path: `${TARGET}/new` }], removed: [`${TARGET}/old`], manifest: "" };
  const paths = [`${TARGET}/old`, `${TARGET}/new`, `${directory}/${JOB_OPEN}`];
  const objects: Objects = new Map(paths.map((path) => [path, Buffer.from("")]));
  const record = (state: string) =>
    objects.set(`${directory}/journal`, Buffer.from(JSON.stringify({ ...plan, state })));
  record("prepared");
  let requests = 0;
  const store = storeOf(objects, async () => void (++requests === 2 && record("committed")));
  await new CloudCommit(store, TARGET, directory).settle();
  expect([...objects.keys()]).toEqual([`${TARGET}/new`, `${TARGET}/_SUCCESS`]);
});

it.each([TARGET, `${TARGET}/day=1`])("a save does not abort the upload of a save that now owns %s", async (owned) => {
  const objects: Objects = new Map();
  const store = storeOf(objects);
  const abortUpload = vi.fn();
  const listOpenUploads = async () => [{ path: `${owned}/part-00000`, uploadId: "1" }];
  Object.assign(store.clientOf(TARGET), { abortUpload, listOpenUploads });
  const output = open(store, "append");
  await output.begin();
  objects.set(claimPath(owned), Buffer.from("other"));
  await output.abort();
  expect(abortUpload).not.toHaveBeenCalled();
});

it("a job that has been settled completes no upload", async () => {
  const requests: string[] = [];
  const store = storeOf(new Map(), async (request) => void requests.push(request));
  const commitOf = () => new CloudCommit(store, TARGET, `${TARGET}/${SAVE_STATE}/job`);
  const job = commitOf();
  await job.open();
  await commitOf().settle();
  const uploads = [{ path: `${TARGET}/new`, uploadId: "1", parts: [], bytes: 1 }];
  await expect(job.commit({ uploads, removed: [], manifest: "" })).rejects.toThrow("lost its lease");
  expect(requests).not.toContain("completeUpload");
});
