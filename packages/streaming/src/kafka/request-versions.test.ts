import * as kafka from "@platformatic/kafka/apis";
import { expect, it } from "vitest";
import { isTransient } from "./failures.js";
import { requestFinder } from "./request-versions.js";

const listOffsets = (minVersion: number, maxVersion: number) =>
  requestFinder(kafka, [{ apiKey: 2, name: "ListOffsets", minVersion, maxVersion }])("listOffsets").api.version;

it("chooses the highest version that both sides have", () => {
  expect([listOffsets(0, 4), listOffsets(0, 6), listOffsets(1, 10)]).toEqual([4, 6, 7]);
});

it.each([
  [() => listOffsets(0, 3), "0 to 3"],
  [() => listOffsets(8, 10), "8 to 10"],
  [() => requestFinder(kafka, [])("listOffsets"), "none"],
])("case %#: names what the broker lacks, which is no outage", async (find, found) => {
  const error = await Promise.try(find).catch((failure) => failure);
  expect(error.message).toMatch(new RegExp(`4 to 7 of the request listOffsets.*has ${found}$`));
  expect(isTransient(error)).toBe(false);
});
