import { expect, it } from "vitest";
import { badText, dropBadRecords } from "./bad-records.js";

const BAD = badText({ topic: "t", offset: 3 }, "text", "why");

it("fails for a bad record, or collects and counts it", () => {
  const found = [];
  const add = (value) => found.push(value);
  const drop = (option) => [
    ...dropBadRecords(option, { good: { id: "good", readings: { add } }, bad: { id: "bad", readings: { add } } }, 0, [
      {},
      BAD,
      {},
    ]),
  ];
  expect(() => drop("fail")).toThrow("offset 3: why");
  expect(drop({ add })).toEqual([{}, {}]);
  expect(found).toMatchObject([{ offset: 3, text: "text", reason: "why" }, ["good", 0, 2], ["bad", 0, 1]]);
});
