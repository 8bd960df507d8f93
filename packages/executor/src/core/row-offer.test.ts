import { expect, it } from "vitest";
import { RowOffer } from "./row-offer.js";

const LIMITS = { nowMs: 0, bytes: 1000, thieves: 2 };
const computed = (rows) => ({ kind: "computed", rows, bytes: new Uint8Array(0), workMs: 1 });

/** Slot 0 owns six rows from position 10 on. Each has one byte, which is its position. */
function offerOf(concurrency) {
  const offer = new RowOffer({ position: 10, warmUp: { ms: 0, rows: 0 }, concurrency }, 0, 0);
  offer.add({ bytes: Uint8Array.of(10, 11, 12, 13, 14, 15), ends: Uint32Array.of(1, 2, 3, 4, 5, 6) });
  const claim = (slot, rows, limits = LIMITS) => offer.claim(slot, rows, limits)?.bytes.join();
  return { offer, claim, next: () => offer.next(9, "first", { ...LIMITS, bytes: 0 }) };
}

it("hands out each row once, takes back the unfinished ones, and returns results in order", () => {
  const { offer, claim, next } = offerOf();
  expect([claim(1, 3), claim(2, 9), claim(3, 1)]).toEqual(["10,11,12", "13,14,15", undefined]);
  offer.finish(2, computed(3), 1);
  expect(next()).toBeUndefined();
  offer.finish(1, computed(1), 1);
  expect([next(), offer.unfinishedRows]).toMatchObject([{ kind: "result", result: { rows: 1 }, isStolen: true }, 2]);
  expect(next()).toMatchObject({
    isNext: true,
    chunk: { position: 11, bytes: Uint8Array.of(11, 12), ends: Uint32Array.of(1, 2) },
  });
  offer.finish(0, { kind: "consumed", rows: 2 }, 2);
  expect([next(), next(), offer.unfinishedRows]).toMatchObject([{ result: { rows: 3 } }, { kind: "read" }, 0]);
});

it.each([
  ["failed", "12"],
  ["refused", "10"],
])("after a row has %s, only the owner goes on", (kind, ownersRow) => {
  const { offer, claim, next } = offerOf();
  claim(1, 2);
  offer.finish(1, { kind, rows: 2 }, 1);
  expect([claim(2, 1), next().kind, claim(0, 1)]).toEqual([undefined, "result", ownersRow]);
});

it("shares the limit of concurrent calls, and stops thieves while results fill the memory", () => {
  const limited = offerOf(3);
  const calls = [1, 2, 3].map((slot) => limited.offer.claim(slot, 2, { ...LIMITS, thieves: 1 })?.concurrency);
  expect(calls).toEqual([2, 1, undefined]);
  const { offer, claim } = offerOf();
  claim(1, 1);
  claim(2, 1);
  offer.finish(2, computed(1), 1);
  expect([claim(2, 1, { ...LIMITS, bytes: 1 }), claim(2, 1)]).toEqual([undefined, "12"]);
});
