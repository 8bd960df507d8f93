/** Loads small driver programs that compare a result, and runs them on a strict context or on arrays. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import { VolleyContext } from "volley";

export const WARNED = { details: { warning: "COPY_COMPARED" } };
export const vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", warnings: "strict" });
const directory = mkdtempSync(join(tmpdir(), "volley-compared-"));
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

export function onArray(rows: readonly unknown[]): object {
  return {
    map: (f: (row: unknown) => unknown) => onArray(rows.map(f)),
    filter: (f: (row: unknown) => boolean) => onArray(rows.filter(f)),
    reduce: (f: (a: unknown, b: unknown) => unknown) => rows.reduce(f),
    collect: async () => [...rows],
  };
}

/** Each program has its own file and captures nothing, because a capture reveals the variables of a whole file. */
export function load(body: string): (context: object) => Promise<unknown> {
  const file = join(mkdtempSync(join(directory, "program-")), "main.cjs");
  const source = `module.exports = async (vc) => {
    const Role = { admin: { name: "admin" }, guest: { name: "guest" } };
    const users = [];
    for (let id = 0; id < 500; id++) users.push({ id, role: id % 2 ? Role.admin : Role.guest });
    const rows = vc.parallelize(users);
    const late = await rows.filter((user) => user.id > 490).collect();
    ${body}
  }`;
  writeFileSync(file, source);
  return createRequire(file)(file);
}
