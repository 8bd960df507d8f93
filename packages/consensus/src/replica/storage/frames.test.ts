import { expect, it } from "vitest";
import { frame, readFrames } from "./frames.js";

const PAYLOADS = ["first", "the second", "last"].map((text) => Buffer.from(text));
const FILE = Buffer.concat(PAYLOADS.map(frame));
const LAST_FRAME_AT = FILE.length - frame(PAYLOADS[2]!).length;
const TORN = { payloads: PAYLOADS.slice(0, 2), intactBytes: LAST_FRAME_AT, rest: "torn" };

it("reads what was written", () => {
  expect(readFrames(FILE)).toEqual({ payloads: PAYLOADS, intactBytes: FILE.length, rest: "nothing" });
});

it("reports a last frame that is cut short or zero-filled at any byte as torn", () => {
  for (let length = LAST_FRAME_AT + 1; length < FILE.length; length++) {
    expect(readFrames(FILE.subarray(0, length))).toEqual(TORN);
    expect(readFrames(Buffer.from(FILE).fill(0, length))).toEqual(TORN);
  }
});

it("reports any flipped bit before the last frame as damage", () => {
  for (let bit = 0; bit < FILE.length * 8; bit++) {
    const file = Buffer.from(FILE);
    file[bit >> 3]! ^= 1 << (bit & 7);
    expect(readFrames(file).rest).toBe(bit >> 3 < LAST_FRAME_AT ? "damaged" : "torn");
  }
});

it("does not mistake a frame inside a torn payload for a later write", () => {
  expect(readFrames(frame(FILE).subarray(0, -1))).toEqual({ payloads: [], intactBytes: 0, rest: "torn" });
});
