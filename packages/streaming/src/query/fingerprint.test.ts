import { expect, it } from "vitest";
import { fingerprintOf } from "./fingerprint.js";

const of = (f, location = "/a") =>
  fingerprintOf({
    kind: "stateful",
    functions: [f],
    parents: [{ kind: "source", parents: [], source: { kind: "file", locations: [location] } }],
  });

it("depends on sources and functions, but not on white space", () => {
  expect([of("x=>x"), of("x => y"), of("x => x", "/b")].map((hash) => hash === of("x => x"))).toEqual([
    true,
    false,
    false,
  ]);
});
