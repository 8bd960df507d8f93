import { expect, it } from "vitest";
import { CallBookings } from "./call-bookings.js";

it.each([
  [
    [1, 1, 1],
    [0, 0.6, 1.2],
  ],
  [
    [50, 25, 25],
    [0, 30, 45],
  ],
  [
    [60, 50],
    [0, 60],
  ],
  [
    [100, 0, 100],
    [0, 60, 60],
  ],
  [
    [40, 40, 40, 40],
    [0, 24, 60, 84],
  ],
])("with 100 a minute, calls of the weights %j start after %j seconds", (weights, seconds) => {
  const bookings = new CallBookings();
  const times = weights.map((weight) => {
    const use = { calls: 100, perMs: 60_000, weight };
    const atMs = bookings.makeRoom(use, 0);
    bookings.add(use, atMs);
    return atMs / 1000;
  });
  expect(times).toEqual(seconds);
});
