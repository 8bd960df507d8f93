import { appendFileSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hashContents } from "./contents-hash.js";
import { localVersion } from "./local-file-store.js";
import { localStore } from "./local-store.js";
import { prefixVersion } from "./versions.js";

it("the driver reads a prefix while its file grows, but not once it is rewritten", async () => {
  const directory = mkdtempSync(join(tmpdir(), "volley-prefix-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "app.log");
  writeFileSync(path, "one\n");
  const version = prefixVersion(localVersion(statSync(path)), 4, (await hashContents({ path, size: 4 }))!);
  const file = { path, size: 4, version };
  appendFileSync(path, "two\n");
  const chunks = [await localStore.readRange(file, 0, 2)];
  for await (const chunk of localStore.stream({ file, start: 2, expectedLength: 2 })) chunks.push(chunk);
  expect(Buffer.concat(chunks).toString()).toBe("one\n");
  writeFileSync(path, "another log\n");
  await expect(localStore.readRange(file, 0, 4)).rejects.toMatchObject({ code: "FILE_UNREADABLE" });
});
