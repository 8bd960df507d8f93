/** Tasks see the environment variables, time zone and working directory that the driver had at the action. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";

describe.each(["local[2]", "local-cluster[2,1,256]"])("%s", (master) => {
  let vc: VolleyContext;
  beforeAll(async () => {
    process.env["PRESENT_AT_CREATE"] = "yes";
    vc = await VolleyContext.create({ master });
    await vc
      .range(0, 4, 1, 4)
      .map((x) => new Date(x).getHours())
      .count();
    delete process.env["PRESENT_AT_CREATE"];
  });
  afterEach(() => vi.unstubAllEnvs());
  afterAll(() => vc.stop());

  const inTasks = <T>(read: () => T) => vc.range(0, 4, 1, 4).map(read).collect();
  const fourTimes = <T>(value: T) => [value, value, value, value];

  it("shows tasks exactly the driver's variables, whatever earlier tasks assigned", async () => {
    const entries = () => Object.entries(process.env).sort();
    for (const value of ["set", "changed", "", undefined]) {
      vi.stubEnv("SERVER_TEST", value);
      expect(await inTasks(entries)).toEqual(fourTimes(entries()));
      await inTasks(() => Object.assign(process.env, { SERVER_TEST: "task", ADDED_BY_TASK: "1" }).ADDED_BY_TASK);
    }
  });

  it("passes the variables of each action to its programs, also when actions overlap", async () => {
    const script = 'echo "$SERVER_TEST,$PRESENT_AT_CREATE,$EXTRA"';
    const actions = ["first", "second"].flatMap((value) => {
      vi.stubEnv("SERVER_TEST", value);
      return [
        vc.range(0, 1, 1, 1).pipe(["sh", "-c", script], { EXTRA: "x" }).repartition(2).collect(),
        vc
          .range(0, 1, 1, 1)
          .map(() => execFileSync("sh", ["-c", script], { encoding: "utf8" }).trim())
          .collect(),
      ];
    });
    vi.stubEnv("SERVER_TEST", "too late");
    expect(await Promise.all(actions)).toEqual([["first,,x"], ["first,,"], ["second,,x"], ["second,,"]]);
  });

  it("follows the time zone of each action, also when actions overlap", async () => {
    const localTime = () => [new Date(0).getTimezoneOffset(), new Intl.DateTimeFormat().resolvedOptions().timeZone];
    const original = process.env["TZ"];
    const expected: unknown[] = [];
    const actions = ["Asia/Tokyo", "America/Lima", original].map((zone) => {
      vi.stubEnv("TZ", zone);
      expected.push(fourTimes(localTime()));
      return inTasks(localTime);
    });
    expect(expected[0]).toEqual(fourTimes([-540, "Asia/Tokyo"]));
    expect(await Promise.all(actions)).toEqual(expected);
  });

  it("follows the working directory of each action, also when actions overlap", async () => {
    const [start, root] = [process.cwd(), realpathSync(mkdtempSync(join(tmpdir(), "server-test-")))];
    onTestFinished(() => {
      process.chdir(start);
      rmSync(root, { recursive: true });
    });
    const actions = ["a", "b"].flatMap((name) => {
      mkdirSync(join(root, name));
      process.chdir(join(root, name));
      writeFileSync("name.txt", name);
      return [
        inTasks(() => `${process.cwd()} ${readFileSync("name.txt", "utf8")}`),
        vc.range(0, 4, 1, 4).pipe(["cat", "name.txt"]).collect(),
      ];
    });
    expect(await Promise.all(actions)).toEqual([`${root}/a a`, "a", `${root}/b b`, "b"].map(fourTimes));
  });
});
