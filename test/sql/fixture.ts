import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import { VolleyContext, VolleyError, type VolleyOptions } from "volley";
import { openDuckDb } from "./oracle.ts";

/** The option of the sessions in the files that distributed.test.ts runs a second time. Users get "auto". */
export const distribute = process.env["SQL_DISTRIBUTE"] === "always" ? "always" : "auto";

let shared: VolleyContext | undefined;

/** Makes the fixtures of the test files that the calling file imports use one context. */
export async function shareContext(): Promise<void> {
  shared = (await startFixture()).vc;
}

/** Starts a context, a DuckDB and a temporary directory that last until the tests of the calling file have run. */
export async function startFixture(options: VolleyOptions = { master: "local[2]" }) {
  const directory = mkdtempSync(join(tmpdir(), "volley-sql-test-"));
  const isOwn = shared === undefined;
  const vc = shared ?? (await VolleyContext.create(options));
  const duckDb = await openDuckDb();
  afterAll(async () => {
    if (isOwn) await vc.stop();
    duckDb.closeSync();
    rmSync(directory, { recursive: true, force: true });
  });
  return { vc, duckDb, directory };
}

/** Returns the VolleyError with which a promise rejects. */
export async function errorOf(promise: Promise<unknown>): Promise<VolleyError> {
  const outcome = await promise.then(
    (value) => new Error(`expected a rejection, but got ${String(value)}`),
    (error: unknown) => error,
  );
  if (VolleyError.is(outcome)) return outcome;
  throw outcome;
}
