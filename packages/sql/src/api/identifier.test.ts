import { expect, it } from "vitest";
import { identifier, requireInertNames } from "./identifier.js";

it("quotes a name, and refuses one that could end a comment", () => {
  expect(identifier("a.b", 'c"').sql).toEqual(' "a.b"."c""" ');
  const check = (before, name) => requireInertNames([before, "/*"], [identifier(name)], "f");
  expect(() => check("-- ", "a\nb")).toThrow("end a comment");
  expect(() => check("/* ", "a*/")).toThrow("end a comment");
  expect(() => [check("--\n", "a\n*/"), check("/* ", "a\n")]).not.toThrow();
});
