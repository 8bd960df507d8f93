import { join } from "node:path";
import { parse } from "acorn";
import { expect, it } from "vitest";
import { findVariable } from "./bindings.js";
import { calledFunction } from "./called-function.js";

it("finds the user's functions in variables and plain objects, and no others", () => {
  const net = (price: number) => price * 0.8;
  const prices = { tax: { net }, rate: 0.8 };
  const others = { join, parse, findVariable, round: Math.round };
  const caller = () => [net, prices, others];
  expect(calledFunction(caller, ["net"])).toBe(net);
  expect(calledFunction(caller, ["prices", "tax", "net"])).toBe(net);
  for (const path of [["missing"], ["missing", "net"], ["prices", "rate"]])
    expect(calledFunction(caller, path)).toBeUndefined();
  for (const name of Object.keys(others)) expect(calledFunction(caller, ["others", name]), name).toBeUndefined();
});
