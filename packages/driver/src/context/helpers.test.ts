import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hostKey } from "@volley/storage/host/process-identity.js";
import {
  applicationDirectoryName,
  createApplicationDirectory,
  removeApplicationDirectory,
  removeStaleDirectories,
} from "@volley/storage/local/application-directory.js";
import { afterEach, describe, expect, it } from "vitest";
import { LagFreeClock } from "../runtime/lag-free-clock.js";
import { onceAborted } from "../runtime/signal-fan-out.js";

describe("LagFreeClock", () => {
  it("excludes long gaps between reads", () => {
    let real = 1000;
    const clock = new LagFreeClock(() => real, 500);
    real += 100;
    expect(clock.now()).toBe(100);
    real += 60_000;
    expect([clock.now(), clock.lagMs]).toEqual([600, 59_500]);
    expect(clock.now()).toBe(600);
  });
});

describe("onceAborted", () => {
  it("calls each listener once, except removed listeners", () => {
    const controller = new AbortController();
    const called: string[] = [];
    onceAborted(controller.signal, () => called.push("a"));
    const back = onceAborted(controller.signal, () => called.push("b"));
    onceAborted(controller.signal, () => called.push("c"));
    back();
    controller.abort();
    controller.abort();
    expect(called).toEqual(["a", "c"]);
  });

  it("accepts new listeners after all were removed", () => {
    const controller = new AbortController();
    onceAborted(controller.signal, () => {})();
    let called = 0;
    onceAborted(controller.signal, () => called++);
    controller.abort();
    expect(called).toBe(1);
  });
});

describe("the application directory", () => {
  const parents: string[] = [];
  afterEach(() => {
    for (const parent of parents.splice(0)) rmSync(parent, { recursive: true });
  });
  const parent = () => {
    const path = mkdtempSync(join(tmpdir(), "directories-"));
    parents.push(path);
    return path;
  };

  it("is accessible only to its owner", () => {
    const path = join(parent(), applicationDirectoryName());
    createApplicationDirectory(path);
    expect(statSync(path).mode & 0o777).toBe(0o700);
    removeApplicationDirectory(path);
    expect(existsSync(path)).toBe(false);
  });

  it("is removed only when its owner process has exited", () => {
    const root = parent();
    const alive = join(root, applicationDirectoryName());
    createApplicationDirectory(alive);
    // The same pid with a different start time is a different process.
    const dead = join(root, `volley-${process.pid}-1-${hostKey()}-0123456789ab`);
    const gone = join(root, `volley-999999999-5-${hostKey()}-0123456789ab`);
    const ofOtherHost = join(root, "volley-999999999-5-00000000-0123456789ab");
    const foreign = join(root, "volley-notes");
    for (const path of [dead, gone, foreign, ofOtherHost]) mkdirSync(path);
    const outside = join(parent(), "precious");
    mkdirSync(outside);
    symlinkSync(outside, join(root, `volley-999999999-6-${hostKey()}-0123456789ab`));
    expect([...removeStaleDirectories(root)].sort()).toEqual([dead, gone].sort());
    expect([alive, foreign, outside].map((path) => existsSync(path))).toEqual([true, true, true]);
  });
});
