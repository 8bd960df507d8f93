import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { JOB_OPEN } from "../cloud/uploads.js";
import { newOwnerName } from "../commit/owner.js";
import { removeDeadJobs } from "./leftovers.js";
import { localStore } from "./local-store.js";

const alive = newOwnerName();
/** No process has so high an id. */
const exited = alive.replace(/^\d+/, "99999999");
const elsewhere = exited.replace(/-[0-9a-f]{8}(?=-[0-9a-f]{12}$)/, "-00000000");

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "volley-leftovers-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

it.each(["write", "create"] as const)("%s removes the drafts of exited processes, and old ones", async (method) => {
  const directory = newDirectory();
  const draftOf = (owner: string) => `.volley-draft-${owner}`;
  for (const owner of [alive, exited, elsewhere, "0123456789abcdef"])
    writeFileSync(join(directory, draftOf(owner)), "");
  utimesSync(join(directory, draftOf("0123456789abcdef")), 1, 1);
  await localStore[method](join(directory, "7"), new Uint8Array(1));
  expect(readdirSync(directory).sort()).toEqual([draftOf(alive), draftOf(elsewhere), "7"].sort());
});

it("removes the directory of a table's save only if its process has exited", async () => {
  const directory = newDirectory();
  for (const [name, owner] of Object.entries({ alive, exited, elsewhere, unnamed: "" })) {
    mkdirSync(join(directory, `append-${name}`));
    writeFileSync(join(directory, `append-${name}`, JOB_OPEN), owner);
  }
  await removeDeadJobs(directory);
  expect(readdirSync(directory).sort()).toEqual(["append-alive", "append-elsewhere", "append-unnamed"]);
});
