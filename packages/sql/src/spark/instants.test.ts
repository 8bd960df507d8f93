import { expect, it } from "vitest";
import { instantAt, parseInstant } from "./instants.js";

it("takes the first instant of a repeated time, by the offset of the day before", () => {
  expect(instantAt("x")).toMatch(/x - INTERVAL 1 DAY AS TIMESTAMPTZ\)\) \+ 86400000000\) AS TIMESTAMP\) = x THEN make/);
  expect(parseInstant("x")).toMatch(/' 24:'.*'T24:'\) THEN NULL/);
});
