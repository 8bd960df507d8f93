import { afterAll, beforeAll, describe } from "vitest";
import { VolleyContext } from "volley";
import { testAlgorithms } from "./algorithm-cases.ts";
import { MODELS } from "./kit.ts";

let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
});
afterAll(() => vc.stop());

describe("a random multigraph with string ids", () => {
  testAlgorithms(() => vc, MODELS["string ids"]!);
});
