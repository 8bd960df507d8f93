/** The checks that matter only if a third save runs, or if a writer goes on in the middle of another's work. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { SaveMode } from "@volley/engine/rdd/rdd-context.js";
import { describe, expect, it } from "vitest";
import type { CloudClient } from "../cloud/cloud-client.js";
import { CloudStore } from "../cloud/cloud-store.js";
import { recordUpload, startUpload } from "../cloud/uploads.js";
import { CloudListing } from "../listing/cloud-listing.js";
import { findFiles } from "../listing/list-files.js";
import { claimPath } from "./cloud-claim.js";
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
      if (condition !== undefined && condition.version !== head(path)?.version) return undefined;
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
    completeUpload({ path, uploadId }: { path: string; uploadId: string }, directory: string) {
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
  let [remaining, reach, release] = [point, () => {}, () => {}];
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
        [hasMore, isPaused] = [a.isPaused, b.isPaused];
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
