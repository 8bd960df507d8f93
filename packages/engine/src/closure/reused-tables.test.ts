import { expect, it } from "vitest";
import { ReusedTable, ReusedTables } from "./reused-tables.js";

const bytesOf = (fill: number) => new Uint8Array(1 << 16).fill(fill);

function copyIn(tables: ReusedTables, fill: number, node = 0): object {
  const value = tables.copyOf(node, bytesOf(fill), () => [{ fill }]);
  return ReusedTable.of(value)!.watched().value;
}

function release(value: object): object {
  ReusedTable.of(value)!.isFree = true;
  return value;
}

it("gives an unchanged table to a later action that captures the same bytes", () => {
  const first = release(copyIn(new ReusedTables(), 1));
  expect(release(copyIn(new ReusedTables(), 1, 7))).toBe(first);
  expect(copyIn(new ReusedTables(), 2)).toEqual([{ fill: 2 }]);
});

it("decodes a table again while its copy is in use or changed", () => {
  const first = copyIn(new ReusedTables(), 3);
  expect(copyIn(new ReusedTables(), 3)).not.toBe(first);
});

it("keeps two equal tables of one function apart", () => {
  release(copyIn(new ReusedTables(), 4));
  const tables = new ReusedTables();
  expect(copyIn(tables, 4, 0)).not.toBe(copyIn(tables, 4, 1));
});

it.each<[string, (table: Record<string, unknown>[]) => unknown]>([
  ["a renamed field", ([row]) => Object.assign(row!, { other: 5 }) && delete row!["fill"]],
  ["a property of an array", (table) => Object.assign(table, { memo: 1 })],
  ["a hidden property", ([row]) => Object.defineProperty(row, "memo", { value: 1 })],
  ["a frozen row", ([row]) => Object.freeze(row)],
  ["another prototype", ([row]) => Object.setPrototypeOf(row, { memo: 1 })],
])("does not pass %s on to a later action", (_, change) => {
  const first = release(copyIn(new ReusedTables(), 5));
  change(first as never);
  expect(copyIn(new ReusedTables(), 5)).not.toBe(first);
});
