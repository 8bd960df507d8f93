import { expect, it } from "vitest";
import { PartitionLocks } from "./partition-locks.js";

function setUp() {
  const locks = new PartitionLocks<{ isAlive: boolean }>((executor) => executor.isAlive);
  const attempt = () => ({ block: "rdd_1_0", executor: { isAlive: true }, lockId: 0 });
  return { locks, first: attempt(), second: attempt(), third: attempt() };
}

it("grants a lock to one task until it is released or its executor is lost", () => {
  const { locks, first, second, third } = setUp();
  expect([first, first, second].map((attempt) => locks.acquire(attempt, false))).toEqual([true, true, false]);
  locks.release(first);
  expect([second, third].map((attempt) => locks.acquire(attempt, false))).toEqual([true, false]);
  second.executor.isAlive = false;
  expect(locks.acquire(third, false)).toBe(true);
});

it("ignores a request that arrives after its release", () => {
  const { locks, first, second } = setUp();
  locks.release(first);
  expect([first, second].map((attempt) => locks.acquire(attempt, false))).toEqual([false, true]);
});

it("lets a speculative attempt share the lock until one owner commits", () => {
  const { locks, first, second, third } = setUp();
  expect([locks.acquire(first, false), locks.acquire(second, true)]).toEqual([true, true]);
  expect([locks.commit(second), locks.commit(first), locks.acquire(third, true)]).toEqual([true, false, false]);
  locks.release(second);
  expect(locks.commit(first)).toBe(false);
});
