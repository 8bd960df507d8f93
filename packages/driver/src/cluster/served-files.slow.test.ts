import { mkdtempSync, rmSync, statSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { FileRequest } from "@volley/engine/wire/cluster.js";
import { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import { localVersion } from "@volley/storage/local/local-file-store.js";
import { Stores } from "@volley/storage/stores.js";
import { afterAll, expect, it } from "vitest";
import { ServedFiles } from "./served-files.js";

const directory = mkdtempSync(join(tmpdir(), "volley-served-"));
const listed = join(directory, "listed");
const unlisted = join(directory, "unlisted");
for (const path of [listed, unlisted]) writeFileSync(path, "abc");
afterAll(() => rmSync(directory, { recursive: true }));

const served = new ServedFiles();
const fileSystem = new DriverFileSystem(new Stores(() => Promise.reject(new Error("S3 is not used"))), served);
const serve = (request: FileRequest) => served.serve(request, Uint8Array.of(7), () => {});
const version = localVersion(statSync(listed));
const read = (path: string, signature?: string) => serve({ op: "read", path, signature, version, start: 1, length: 2 });
const expectDenied = (result: Promise<unknown>) => expect(result).rejects.toMatchObject({ code: "UNAUTHORIZED" });

it("serves a listed file only with the signature that this driver issued for its path", async () => {
  const [file] = await fileSystem.listFiles(listed);
  const [split] = (await fileSystem.listSplits([listed], { minPartitions: 1, combineSmall: false })).flat();
  for (const each of [file, split]) expect(await read(listed, each?.signature)).toEqual(Uint8Array.of(98, 99));

  await expectDenied(read(listed));
  // Without the version, it would also cover whatever replaces the file.
  await expectDenied(serve({ op: "read", path: listed, signature: file?.signature, start: 0, length: 1 }));
  await expectDenied(read(listed, new ServedFiles().sign("input", listed, version)));
  await expectDenied(read(unlisted, file?.signature));
  await expectDenied(read(`${listed}/../unlisted`, file?.signature));
  await expectDenied(read(`${listed}\udc80`, served.sign("input", `${listed}\udc81`, version)));
});

it("warns once when more than 1 GiB has passed through", async () => {
  const large = join(directory, "large");
  const length = 2 ** 26;
  writeFileSync(large, "");
  truncateSync(large, length);
  const files = new ServedFiles();
  const version = localVersion(statSync(large));
  const request = { op: "read", path: large, signature: files.sign("input", large, version), version } as const;
  const warnings: [number, string][] = [];
  for (let count = 1; count <= 17; count++)
    await files.serve({ ...request, start: 0, length }, new Uint8Array(), (code) => warnings.push([count, code]));
  expect(warnings).toEqual([[16, "FILES_THROUGH_DRIVER"]]);
});

it("serves the objects in a storage directory, and nothing outside it", async () => {
  const { path, signature } = fileSystem.directory(join(directory, "state")).handle;
  await serve({ op: "writeObject", path: `${path}/a/b`, signature });
  expect(await serve({ op: "readObject", path: `${path}/a/b`, signature })).toEqual(Buffer.of(7));

  await expectDenied(serve({ op: "readObject", path: `${path}/a/b` }));
  symlinkSync(unlisted, `${path}/file-link`);
  symlinkSync(directory, `${path}/directory-link`);
  for (const name of ["file-link", "directory-link/unlisted"])
    await expectDenied(serve({ op: "readObject", path: `${path}/${name}`, signature }));
  for (const name of ["directory-link/new/file", "package.json", "a/module.js"])
    await expectDenied(serve({ op: "writeObject", path: `${path}/${name}`, signature }));
  for (const outside of [unlisted, `${path}/../unlisted`, `${path}-other/a`])
    await expectDenied(serve({ op: "writeObject", path: outside, signature }));
  await expectDenied(serve({ op: "writeObject", path: `${path}/a/b`, signature: served.sign("input", path) }));
});

it("serves a storage directory that is a link, but not one that is replaced by a link later", async () => {
  const link = join(directory, "link");
  const before = fileSystem.directory(link).handle;
  symlinkSync(directory, link);
  const after = fileSystem.directory(link).handle;
  const path = join(link, "unlisted");
  await expectDenied(serve({ op: "readObject", path, signature: before.signature }));
  expect(await serve({ op: "readObject", path, signature: after.signature })).toBeInstanceOf(Uint8Array);
});

it("denies an object whose path has too many segments to check", async () => {
  const { path, signature } = fileSystem.directory(directory).handle;
  await expectDenied(serve({ op: "readObject", path: path + "/a".repeat(500), signature }));
});

it("retains no memory for the paths that it has permitted", () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  const heapBytes = () => {
    collectGarbage();
    return process.memoryUsage().heapUsed;
  };
  const before = heapBytes();
  // The paths of each kind add up to 8 MB.
  for (let index = 0; index < 2000; index++) {
    for (const kind of ["input", "directory"] as const) served.sign(kind, Buffer.alloc(4000, `/${index}`).toString());
  }
  expect(heapBytes() - before).toBeLessThan(2_000_000);
});
