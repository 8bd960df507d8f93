/** Every class of the running Node is either a row like any other, or refused by name. A new one must not lose its state. */

import { inspect } from "node:util";
import { expect, it } from "vitest";
import type { ClassRegistry } from "../types.js";
import { decodeValue, encodeValue } from "./value-codec.js";

type Class = (new (...args: unknown[]) => object) & { prototype: object };

/** Accepts every class, as a context does for the program's own. */
const known: Function[] = [];
const classes: ClassRegistry = { idOf: (type) => known.push(type) - 1, byId: (id) => known[id]! };

/** The supported classes, with the arguments of an example. */
const SUPPORTED: readonly (readonly [RegExp, ...unknown[]])[] = [
  [/^Object$/, { a: 1 }],
  [/^(Array|String|Number|Boolean|Date|ArrayBuffer)$/, 8],
  [/^(Big)?(Int|Uint|Float)\d+(Clamped)?Array$|^DataView$/, Uint8Array.from({ length: 8 }, (_, at) => at + 1).buffer],
  [/^(Map|Set|AggregateError)$/, [[1, 2]]],
  [/^(|Eval|Range|Reference|Syntax|Type|URI)Error$|^RegExp$/, "text"],
  [/^SuppressedError$/, new Error("second"), new Error("first"), "text"],
  [/^URL$/, "https://example.com/a"],
  [/^Temporal\.Instant$/, -1_000_000_001n],
  [/^Temporal\.ZonedDateTime$/, -(2n ** 62n), "Africa/Monrovia", "gregory"],
  [/^Temporal\.Plain(Date|DateTime)$/, 2026, 2, 28],
  [/^Temporal\.Plain(Time|YearMonth|MonthDay)$/, 2, 11],
  [/^Temporal\.Duration$/, 0, -1, 0, 0, 0, -90, 0, -1500],
];
/** These are supported, but `new` does not create them. */
const WITHOUT_EXAMPLE = new Set(["BigInt", "Buffer"]);

function classesOf(holder: object | undefined, prefix: string): [string, Class][] {
  return Object.getOwnPropertyNames(holder ?? {})
    .filter((name) => /^[A-Z]/.test(name))
    .map((name): [string, Class] => [prefix + name, Reflect.get(holder ?? {}, name)])
    .filter(([name, type]) => typeof type?.prototype === "object" && !WITHOUT_EXAMPLE.has(name));
}

const ALL = [...classesOf(globalThis, ""), ...classesOf(Reflect.get(globalThis, "Temporal"), "Temporal.")];

it("each global class is supported or refused by name", () => {
  expect(ALL.length).toBeGreaterThan(50);
  const neither: string[] = [];
  for (const [name, type] of ALL) {
    const [pattern, ...args] = SUPPORTED.find(([names]) => names.test(name)) ?? [];
    if (pattern === undefined) {
      if (!refusalOf(Object.create(type.prototype)).toLowerCase().includes(type.name.toLowerCase())) neither.push(name);
      continue;
    }
    const value = new type(...args);
    const copy = decodeValue(encodeValue(value, classes), classes) as object;
    expect(Object.getPrototypeOf(copy), name).toBe(type.prototype);
    expect([inspect(copy), String(copy)], name).toEqual([inspect(value), String(value)]);
  }
  expect(neither).toEqual([]);
});

function refusalOf(value: object): string {
  try {
    encodeValue(value, classes);
    return "";
  } catch (error) {
    return (error as { code?: string }).code === "ROW_NOT_TRANSFERABLE" ? (error as Error).message : "";
  }
}
