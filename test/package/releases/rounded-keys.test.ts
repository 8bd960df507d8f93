/** A key that a8bf69ec stored without its microseconds still finds its rows, and new keys are exact. */

import { afterAll, expect, it, vi } from "vitest";
import { VolleyContext } from "volley";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { restoreFiles } from "../../kit/recorded-files.ts";
import { labelTimes, newTimes, readTimes } from "./rounded-keys.ts";

// The sample was recorded without TZ, which is part of what identifies a function.
vi.stubEnv("TZ", undefined);

const vc = await VolleyContext.create({ master: "local[1]" });
afterAll(() => vc.stop());

/** The recording has only the first of these. */
const FRACTIONS = ["123456", "123999", "123456", "124", "124001"];

async function restored(fractions: readonly string[]) {
  const directory = temporaryDirectory();
  restoreFiles(new URL("rounded-keys.gz", import.meta.url), directory);
  return { directory, times: await readTimes(vc, directory, fractions) };
}

it("the state of a stream compares an old key by milliseconds, also after later batches", async () => {
  const { directory, times } = await restored([...FRACTIONS, "123001", "124002", "124001"]);
  expect(await newTimes(vc, directory, times.slice(0, FRACTIONS.length))).toEqual([3, 4]);
  expect(await newTimes(vc, directory, times)).toEqual([6]);
});

it("memoized calls compare an old key by milliseconds", async () => {
  const { directory, times } = await restored(FRACTIONS);
  const old = ["recorded", "recorded", "recorded"];
  expect(await labelTimes(vc, directory, times.slice(0, 4), "second")).toEqual([...old, "second"]);
  expect(await labelTimes(vc, directory, times, "third")).toEqual([...old, "second", "third"]);
});
