import { expect, it } from "vitest";
import { mayHaveLongNumber } from "./long-numbers.js";

it("finds exactly the decimals that JavaScript prints differently", () => {
  const doubles = Array.from({ length: 2000 }, (_, index) => (1.5 + Math.sin(index)) * 10 ** ((index % 18) - 5));
  const powers = Array.from({ length: 60 }, (_, index) => 2 ** (index - 17));
  const numbers = [...doubles, ...powers]
    .flatMap((double) => [14, 15, 16, 17].map((digits) => double.toPrecision(digits)))
    .flatMap((start) => Array.from("123456789", (digit) => start + digit));
  const isWrong = (text: string) => mayHaveLongNumber(Buffer.from(`[${text}]`)) !== (String(Number(text)) !== text);
  expect(numbers.filter(isWrong)).toEqual([]);
});
