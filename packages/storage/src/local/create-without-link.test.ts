import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { fileObjects } from "./file-objects.js";
import { type FileStore, fileError } from "./file-store.js";
import { localFileStore } from "./local-file-store.js";

const root = await mkdtemp(join(tmpdir(), "volley-objects-"));
afterAll(() => rm(root, { recursive: true }));

const store: FileStore = {
  ...localFileStore,
  link: (_, to) => Promise.reject(fileError("ENOTSUP", "link", to)),
  syncFile: async () => {},
  syncDirectory: async () => {},
};

it("exactly one of several writers creates the object", async () => {
  for (let round = 0; round < 5; round++) {
    const path = join(root, `race-${round}`, "0");
    const created = await Promise.all([0, 1, 2, 3].map((n) => fileObjects(store).create(path, Uint8Array.of(n))));
    expect(created.filter(Boolean)).toHaveLength(1);
    expect([...(await readFile(path))]).toEqual([created.indexOf(true)]);
    expect(await readdir(join(path, ".."))).toEqual(["0"]);
  }
});

it("a writer that pauses just before its rename neither blocks another nor replaces its object", async () => {
  const path = join(root, "paused", "0");
  let rival: boolean | undefined;
  const paused: FileStore = {
    ...store,
    async rename(from, to) {
      if (to === path) rival = await fileObjects(store).create(path, Buffer.from("rival"));
      await store.rename(from, to);
    },
  };
  expect(await fileObjects(paused).create(path, Buffer.from("paused"))).toBe(false);
  expect(rival).toBe(true);
  expect(await readFile(path, "utf8")).toBe("rival");
});
