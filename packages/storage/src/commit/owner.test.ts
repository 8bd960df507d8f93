import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";
import { newOwnerName, type Owner, ownerState, parseOwnerName } from "./owner.js";

it("creates a unique name for this process each time", () => {
  const a = newOwnerName();
  const b = newOwnerName();
  expect(a).not.toBe(b);
  const owner = parseOwnerName(a) as Owner;
  expect(owner.pid).toBe(process.pid);
  expect(ownerState(owner)).not.toBe("exited");
});

it.runIf(process.platform === "linux")("distinguishes a process from a later one with the same pid", () => {
  const owner = parseOwnerName(newOwnerName()) as Owner;
  expect(owner.start).not.toBe("0");
  expect(ownerState({ ...owner, start: `${owner.start}0` })).toBe("exited");
});

it("detects that a process has exited, and does not judge owners on other hosts", async () => {
  const child = spawn(process.execPath, ["-e", ""]);
  await once(child, "exit");
  const owner = { ...(parseOwnerName(newOwnerName()) as Owner), pid: child.pid as number };
  expect(ownerState(owner)).toBe("exited");
  expect(ownerState({ ...owner, host: "00000000" })).toBe("unknown");
});

it("does not parse other names as owners", () => {
  for (const name of ["0", "attempt_0001", "12-ab-00000000-short", ""]) expect(parseOwnerName(name)).toBeUndefined();
});
