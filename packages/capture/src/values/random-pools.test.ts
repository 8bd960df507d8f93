import { randomBytes, randomFillSync } from "node:crypto";
import { deserializeHost, envelopeOf } from "@volley/testkit/driver/round-trip.js";
import { expect, it } from "vitest";

const filled = new Uint8Array(64);
let at = filled.length;
function nextFilled(): string {
  if (at + 8 > filled.length) {
    randomFillSync(filled);
    at = 0;
  }
  at += 8;
  return Buffer.from(filled.subarray(at - 8, at)).toString("hex");
}

let made: Buffer | undefined;
let index = 0;
const draw = (size: number) => randomBytes(size);
function nextMade(): string {
  if (made === undefined || index + 8 > made.length) {
    made = draw(64);
    index = 0;
  }
  return made.subarray(index, (index += 8)).toString("hex");
}

let key: Buffer | undefined;
let uses = "";
const secret = () => {
  key ??= randomBytes(8);
  uses = `${uses}.`;
  return key.toString("hex");
};

/** Returns the function's result on the driver and in two tasks. */
function answers(ask: () => string): string[] {
  const here = ask();
  const envelope = envelopeOf([ask]);
  return [here, ...[1, 2].map(() => (envelope.deserialize([0], deserializeHost())[0] as () => string)())];
}

it("each task gets a different pool of random bytes if a function consumes the pool", () => {
  expect(new Set(answers(nextFilled)).size).toBe(3);
  expect(new Set(answers(nextMade)).size).toBe(3);
});

it("random bytes that are generated once stay the same", () => {
  expect(new Set(answers(secret)).size).toBe(1);
});
