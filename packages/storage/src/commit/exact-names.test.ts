import { expect, it } from "vitest";
import type { ListingStore } from "../local/file-store.js";
import { localFileStore } from "../local/local-file-store.js";
import { requireExactNames, requireExactPartition } from "./exact-names.js";

/** Has these entries in every directory. `npm run stress platforms` tests real file systems. */
function storeOf(names: readonly string[], fold: (name: string) => string): ListingStore {
  const occupied = async (path: string) => names.some((name) => fold(path).endsWith(`/${fold(name)}`));
  return { ...localFileStore, list: async () => names, occupied };
}

it.each([
  ["c=US", "c=us", (name: string) => name.toLowerCase()],
  ["c=e\u0301", "c=\u00e9", (name: string) => name.normalize()],
  ["c=Inc", "c=Inc.", (name: string) => name.replace(/\.$/, "")],
])("rejects %s and %s only where they are one directory", async (stored, other, fold) => {
  const rejection = { code: "OUTPUT_FAILED", message: expect.stringContaining(stored) };
  await expect(requireExactNames([`/t/${other}`], "/t", storeOf([stored], fold))).rejects.toMatchObject(rejection);
  await expect(requireExactPartition(`/t/${other}/day=1`, storeOf([stored], fold))).rejects.toMatchObject(rejection);
  await requireExactNames([`/t/${stored}`, "/t/c=new"], "/t", storeOf([stored], fold));
  await requireExactNames([`/t/${other}`], "/t", storeOf([stored], String));
  await requireExactNames([`/t/${other}`], "/t", storeOf([stored, other], String));
});
