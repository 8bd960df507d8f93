import { LogDirectory, linesIn, ROTATIONS } from "@volley/testkit/rotations.js";
import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { BatchFiles } from "./batch-files.js";
import { identifyAll } from "./file-identity.js";
import { listDirectory } from "./file-listing.js";

let context: VolleyContext;
beforeAll(async () => {
  context = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
});
afterAll(() => context.stop());

const { signal } = new AbortController();
const warn = (code) => expect.unreachable(code);

/** Returns a batch of the present files, as a query finds it in its log after a restart. */
async function loggedBatch(path, options = {}) {
  const settings = { path, readerOptions: {}, ...options };
  const files = await identifyAll(await listDirectory(context, settings, false));
  const log = { read: async () => ({ files }), isPending: () => false };
  const batch = new BatchFiles({ context, signal, warn: options.warn ?? warn }, settings, log);
  const read = async () => {
    const { inputs, changed } = await batch.inputsOf("0-0", false);
    return { lines: inputs.flatMap((file) => linesIn(file.path, file.firstByte, file.size)), changed: changed.length };
  };
  return { batch, read };
}

it.each(ROTATIONS)("has only the logged lines after each step of a rotation by %s", async (_, steps) => {
  using logs = new LogDirectory();
  logs.append("app.log", "logged\n");
  const { read } = await loggedBatch(logs.path);
  logs.append("app.log", "later\n");
  for (const step of steps) {
    logs.run(step);
    expect(await read(), step).toEqual({ lines: ["logged"], changed: 0 });
  }
});

it("tells a rotation from a correction, which it reads as it is now", async () => {
  using logs = new LogDirectory();
  logs.append("app.log", "wrong\n");
  const { batch, read } = await loggedBatch(logs.path);
  await read();
  logs.run("mv app.log app.log.1");
  expect([await batch.wasRotated(), await batch.hasChanged()]).toEqual([true, false]);
  logs.run("mv app.log.1 app.log & empty app.log");
  logs.append("app.log", "corrected\n");
  expect([await batch.hasChanged(), await read()]).toEqual([true, { lines: ["corrected"], changed: 1 }]);
});

it("does not take a numbered delivery for a file that is missing", async () => {
  using inbox = new LogDirectory();
  inbox.append("orders.csv", "tea\n");
  const warnings = [];
  const strict = await loggedBatch(inbox.path);
  const lenient = await loggedBatch(inbox.path, { ignoreMissingFiles: true, warn: (code) => warnings.push(code) });
  inbox.run("cp orders.csv orders-2.csv & rm orders.csv");
  await expect(strict.read()).rejects.toThrow("ignoreMissingFiles");
  expect([(await lenient.read()).lines, warnings]).toEqual([[], ["STREAM_INPUT_SKIPPED"]]);
});
