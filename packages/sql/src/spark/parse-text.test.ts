import { expect, it } from "vitest";
import { fromText, parseFractional, parseInteger, textAsNumber, withFractionAdvice } from "./parse-text.js";

it("reads the numbers that Java reads", () => {
  const pattern = (sql) => new RegExp(`^${/'(\^?\\s.*?)'/.exec(sql)[1]}$`);
  const read = (sql) => [" +1 ", "1.5", "1e3d", "1_0"].filter((text) => pattern(sql).test(text));
  expect(
    [parseInteger("x", "int"), parseFractional("x", "decimal(5,2)"), parseFractional("x", "double")].map(read),
  ).toEqual([[" +1 "], [" +1 ", "1.5"], [" +1 ", "1.5", "1e3d"]]);
});

it("fails for other text, unless null is asked for", () => {
  expect(textAsNumber("x", "bigint")).toMatch(/x IS NOT NULL THEN coalesce.*use tryCast. To read 4.99/s);
  expect(fromText("x", () => "parsed", "int", withFractionAdvice("null"))).toEqual("(parsed)");
});
