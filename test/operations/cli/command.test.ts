import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runVolley } from "../../kit/volley-command.js";

const directory = mkdtempSync(join(tmpdir(), "cli-"));
afterAll(() => rmSync(directory, { recursive: true }));

it("creates a private secret file and never overwrites it", async () => {
  const file = join(directory, "secret");
  expect(await runVolley(["secret", file])).toEqual({ status: 0, stdout: "", stderr: "" });
  const secret = readFileSync(file, "utf8");
  expect(secret).toMatch(/^[\w-]{43}\n$/);
  expect(statSync(file).mode & 0o777).toBe(0o600);

  expect(await runVolley(["secret", file])).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^volley: INVALID_OPTION: .* exists/),
  });
  expect(readFileSync(file, "utf8")).toBe(secret);
});

it("prints its version", async () => {
  const { status, stdout } = await runVolley(["--version"]);
  expect([status, stdout]).toEqual([0, expect.stringMatching(/^\d+\.\d+\.\d+\n$/)]);
});

it.each([[[]], [["secert"]], [["secret"]]])("exits with 2 on the wrong usage %j", async (args) => {
  const { status, stderr } = await runVolley(args);
  expect([status, stderr]).toEqual([2, expect.stringMatching(/usage/i)]);
});
