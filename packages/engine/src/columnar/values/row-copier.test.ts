import { EventEmitter } from "node:events";
import { expect, it } from "vitest";
import { ESCAPES, type Use } from "../../analysis/uses.js";
import { copyRow, RowCopier } from "./row-copier.js";
import { NO_CLASSES } from "./value-codec.js";

class Item {
  parent: object | undefined;
  readonly tags = new Set([{ name: "a" }]);
}

it("keeps classes, cycles and the references within a row", () => {
  const item = new Item();
  const row = { item, again: item, byName: new Map([["a", item]]), bytes: Buffer.of(1), error: new RangeError("x") };
  item.parent = row;
  const copy = copyRow(row);
  expect(copy).toStrictEqual(row);
  for (const name of Object.keys(row) as (keyof typeof row)[]) expect(copy[name]).not.toBe(row[name]);
  expect([...copy.item.tags][0]).not.toBe([...item.tags][0]);
  expect(copy.again).toBe(copy.item);
  expect(copy.byName.get("a")).toBe(copy.item);
  expect(copy.item.parent).toBe(copy);
});

it.each<[string, unknown]>([
  ["a client", new EventEmitter().on("data", () => undefined)],
  ["a promise", Promise.resolve()],
  ["a function", [String]],
  ["a WeakMap", new Map([["scopes", new WeakMap()]])],
  ["a getter", Object.defineProperty({}, "broken", { enumerable: true, get: () => expect.unreachable() })],
])("passes on the whole of a value with %s, and still copies the other side of its row", (_, part) => {
  const value = { nodes: [{}], part };
  expect(copyRow(value) === value).toBe(true);
  const other = { tags: [1] };
  for (const use of [ESCAPES, { kind: "object", fields: { nodes: ESCAPES } } satisfies Use]) {
    const copier = new RowCopier(NO_CLASSES);
    for (let repeat = 0; repeat < 2; repeat++) {
      const [same, copy] = copier.copyParts([value, other], [use, ESCAPES]) as [object, typeof other];
      expect([same === value, copy.tags === other.tags, copy]).toEqual([true, false, other]);
    }
  }
});

it("copies a row that is too deep for recursion", () => {
  type Link = { next: Link | undefined };
  let list: Link | undefined;
  for (let i = 0; i < 100_000; i++) list = { next: list };
  let copied = 0;
  for (let copy = copyRow(list); copy !== list; copy = copy?.next, list = list?.next) copied++;
  expect(copied).toBe(100_000);
});

it("copies only the parts that escape", () => {
  const use: Use = { kind: "object", fields: { name: ESCAPES, tags: ESCAPES } };
  const rows = [
    { name: "a", tags: [1], large: [2] },
    { name: "b", large: [2] },
  ];
  const [copy, same] = new RowCopier(NO_CLASSES).copyParts([...rows], [use, use]) as typeof rows;
  expect(copy).toEqual(rows[0]);
  expect(copy?.tags).not.toBe(rows[0]?.tags);
  expect(copy?.large).toBe(rows[0]?.large);
  expect(same).toBe(rows[1]);
});

it("copies an instance that has its class as a property", () => {
  const row = { price: Object.assign(new Item(), { constructor: Item }) };
  expect(copyRow(row).price).not.toBe(row.price);
  expect(copyRow(row)).toStrictEqual(row);
});
