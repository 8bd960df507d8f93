/** A block costs what the values of its rows cost, whatever their shape. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { decodeRows } from "./block-reader.js";
import { encodeRows } from "./block-writer.js";
import { analyzeColumn } from "./encode/analyze-column.js";
import { NO_CLASSES } from "./values/value-codec.js";

/** A cell has up to eight bytes, where JSON may need only two. */
const BYTES_PER_CHARACTER_MAX = 6;
const SCHEMA_BYTES_MAX = 40_000;

function expectLinear(given: readonly unknown[], batchRows = 256): void {
  const text = JSON.stringify(given);
  const rows = JSON.parse(text) as unknown[];
  const block = encodeRows(rows, NO_CLASSES, { batchRows });
  expect(block.length).toBeLessThan(BYTES_PER_CHARACTER_MAX * text.length + SCHEMA_BYTES_MAX);
  expect(JSON.stringify(decodeRows(block, NO_CLASSES))).toBe(text);
}

const times = <T>(length: number, make: (index: number) => T) => Array.from({ length }, (_, index) => make(index));
const wide = (width: number, value: unknown) => Object.fromEntries(times(width, (index) => [`f${index}`, value]));

const { shape } = fc.letrec((tie) => ({
  shape: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom<unknown>(1, 0.5, true, "x".repeat(300), times(200, String), wide(60, 0.5)),
    fc.array(tie("shape"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom("a", "b", "c"), tie("shape")),
    fc.dictionary(fc.constantFrom("a", "b"), tie("shape"), { minKeys: 2 }),
  ),
}));

it("sparse, deep and mixed rows take bytes in proportion to their JSON (property)", async () => {
  const wrap = fc.constantFrom<(value: unknown) => unknown>(
    (value) => value,
    (value) => ({ id: 1, value }),
    (value) => ["key", [value]],
  );
  const absent = fc.constantFrom(null, undefined);
  const period = fc.constantFrom(2, 3, 5, 50, 1000);
  await fc.assert(
    fc.property(
      fc.array(shape, { minLength: 1, maxLength: 2 }),
      wrap,
      absent,
      period,
      (shapes, wrapped, none, every) => {
        const length = Math.min(1000, 20 * every);
        expectLinear(times(length, (at) => wrapped(at % every === 0 ? shapes[(at / every) % shapes.length] : none)));
      },
    ),
    { seed: 20261230, numRuns: 80 },
  );
});

it("the first object of a column is not stored again for each null", () => {
  const large = { tags: times(2000, String), notes: ["text".repeat(2000), 1] };
  expectLinear(times(1000, (at) => (at === 0 ? large : at % 2 === 0 ? { tags: [], notes: [0, 1] } : null)));
});

it("a batch of nulls does not take the cells of an earlier batch's wide objects", () => {
  expectLinear(
    times(8000, (at) => ({ value: at < 8 ? wide(100, 0.5) : null })),
    8 * 32,
  );
  expectLinear(
    times(8192, (at) => ({ value: at < 128 ? wide(100, 0.5) : null })),
    128,
  );
});

it("a null does not take the length of a vector", () => {
  const rows = times(1000, (at) => (at === 0 ? new Float64Array(1000) : null));
  const block = encodeRows(rows, NO_CLASSES);
  expect(block.length).toBeLessThan(20_000);
  expect(decodeRows(block, NO_CLASSES)).toEqual(rows);
});

it("regular records with an optional object stay in columns", () => {
  const rows = times(100, (id) => ({ id, address: id % 2 === 0 ? { city: "Basel", at: { x: 0.5 } } : null }));
  expect(JSON.stringify(analyzeColumn(rows, rows.length, NO_CLASSES).type)).not.toContain('"any"');
});
