import { expect, it } from "vitest";
import { refuseTotals } from "./totals.js";

const AMOUNTS = "R1;10,50;110,50\r\nR2;5,00;115,50\r\n";
const FIRMS = "1;Shell;10\n2;BP;20\n";

it.each([
  [`${AMOUNTS}Total;15,50;115,50`, true],
  [`${AMOUNTS}Gesamtsumme;15,50;\r\n;;\r\n`, true],
  [`${AMOUNTS}Total EUR;15,51;`, true],
  [`${AMOUNTS}Total;15,60;`, false],
  [`${AMOUNTS}Transactions Total;15,50;`, true],
  ["a;7\nSum:;7\n", true],
  ["Total;1\nb;2\nTotal;3\n", false],
  [`${FIRMS}3;Total;70`, false],
  [`${FIRMS}3;Total Energies;70`, false],
  [`${FIRMS}3;Summer;30`, false],
])("%j ends with totals: %s", (rows, hasTotals) => {
  const text = { encoding: "utf-8", bytes: { first: () => Buffer.from(rows) } };
  const description = { quoting: { sep: ";", quote: '"', escape: '"' }, dataStart: 0, names: [] };
  const check = expect(() => refuseTotals(text, { path: "/a.csv", size: rows.length }, description));
  if (hasTotals) check.toThrow("footer: 1");
  else check.not.toThrow();
});
