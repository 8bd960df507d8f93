import { expect, it } from "vitest";
import { schemaRegistry, versionsPath } from "./schema-registry.js";

it("moves credentials out of the URL", () => {
  const registry = schemaRegistry({ url: "http://u:p%40@localhost/a/" });
  expect(registry.url).toEqual("http://localhost/a");
  return expect(registry.authorization()).resolves.toBe(`Basic ${btoa("u:p@")}`);
});

it("takes one kind of credentials, and escapes a subject", () => {
  for (const bad of [{ username: "u" }, { username: "u", password: "p", token: "t" }])
    expect(() => schemaRegistry({ url: "http://localhost", ...bad })).toThrow("takes either");
  expect(versionsPath("a/b")).toEqual("/subjects/a%2Fb/versions");
});
