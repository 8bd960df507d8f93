/** `fromAsyncIterable` over the cursors and streams of an application. */

import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { afterAll, expect, it } from "vitest";
import { VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[2]" });
afterAll(() => vc.stop());

it("keeps the lines that arrive before the first action", async () => {
  const input = Readable.from(["one\ntwo\n", "three\n"]);
  const lines = vc.fromAsyncIterable(createInterface({ input }));
  await finished(input);
  expect(await lines.collect()).toEqual(["one", "two", "three"]);
});

it("fails every action once its source has thrown", async () => {
  const cause = new Error("503 Service Unavailable");
  async function* pages() {
    yield 1;
    throw cause;
  }
  const rows = vc.fromAsyncIterable(pages());
  for (const _ of [1, 2]) await expect(rows.count()).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", cause });
});
