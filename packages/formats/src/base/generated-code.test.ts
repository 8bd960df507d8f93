import { expect, it } from "vitest";
import { compileCached, keyCode } from "./generated-code.js";

it("generates a literal in which __proto__ is an ordinary key", () => {
  const create = compileCached(`return { ${keyCode("__proto__")}: a, ${keyCode('"b')}: b };`, "a, b");
  expect(Object.entries(create(1, 2)).flat()).toEqual(["__proto__", 1, '"b', 2]);
});
