import assert from "node:assert/strict";
import { describe, expect, it } from "vitest";
import { decodeRows } from "../../columnar/block-reader.js";
import { encodeRows } from "../../columnar/block-writer.js";
import { analyzeColumn } from "../../columnar/encode/analyze-column.js";
import { NO_CLASSES } from "../../columnar/values/value-codec.js";
import { KeyIndex } from "../../kernels/hash/key-index.js";
import { formatRow } from "../../runtime/text/format-row.js";
import { hashKey } from "../keys/hash.js";
import { keysEqual, roundedKeysEqual } from "../keys/keys-equal.js";
import { compareValues } from "../keys/ordering.js";
import { parseIsoDate } from "../text/iso-date.js";
import { exactDate, exactIsoText, nanosecondsOf } from "./exact-dates.js";
import { rowsEqual } from "./rows-equal.js";

const date = (text: string) => parseIsoDate(text)!;
const TEXT = "2026-01-05T10:00:00.123456Z";

describe("a Date with digits below the millisecond", () => {
  it.each([TEXT, "1969-12-31T23:59:59.999999999Z", "9999-12-31T23:59:59.999999Z", "-000001-01-01T00:00:00.000001Z"])(
    "keeps those of %s",
    (text) => {
      expect(exactIsoText(date(text))).toBe(text);
      expect(date(text).toTemporalInstant().equals(text)).toBe(true);
      expect(formatRow({ at: date(text) })).toBe(`{"at":"${text}"}`);
    },
  );

  it("is otherwise an ordinary Date", () => {
    const exact = date(TEXT);
    const whole = new Date(TEXT);
    expect([exact.constructor, Reflect.ownKeys(exact), exact.toJSON()]).toEqual([Date, [], whole.toJSON()]);
    expect(exact).toStrictEqual(whole);
    assert.deepEqual(exact, whole);
    expect(Object.getPrototypeOf(date("2026-01-05T10:00:00.123000Z"))).toBe(Date.prototype);
  });

  it("loses them to any setter", () => {
    const exact = exactDate(0, 1000);
    expect(exact.setUTCMilliseconds(0)).toBe(0);
    expect(nanosecondsOf(exact)).toBe(0);
  });

  it("is another key and another row than its millisecond, with the same hash", () => {
    const exact = { at: date(TEXT) };
    const whole = { at: new Date(TEXT) };
    expect([keysEqual(exact, whole), rowsEqual(exact, whole), rowsEqual(whole, exact)]).toEqual([false, false, false]);
    expect([roundedKeysEqual(exact, whole), rowsEqual(exact, { at: date(TEXT) })]).toEqual([true, true]);
    expect(compareValues(exact, whole)).toBeGreaterThan(0);
    expect(hashKey(exact)).toBe(hashKey(whole));
  });
});

const { Instant, PlainDate, PlainDateTime } = Temporal;
const textOf = (value: unknown) => (value instanceof Date ? exactIsoText(value) : String(value));

describe.each([
  ["time", [date(TEXT), new Date(TEXT), date("1969-12-31T23:59:59.999999Z")]],
  ["time", [new Date(TEXT), date(TEXT), date("1700-01-01T00:00:00.000000001Z")]],
  ["any", [date(TEXT), date("9999-12-31T23:59:59.999999Z"), date("9999-12-31T23:59:59.999998Z")]],
  ["time", [Instant.from(TEXT), new Instant(-1000n), new Instant(-1n)]],
  ["time", [new PlainDate(2026, 1, 5), new PlainDate(9999, 12, 31), new PlainDate(1, 1, 1)]],
  ["any", [new PlainDate(2026, 1, 5), new PlainDate(2026, 1, 5, "gregory")]],
  ["any", [new PlainDate(2026, 1, 5), new PlainDateTime(2026, 1, 5)]],
  ["time", [PlainDateTime.from("2026-01-05T10:00:00.123456"), PlainDateTime.from("1900-01-05T10:00:00.000000001")]],
])("a column of kind %s, with %s", (kind, values: object[]) => {
  it("restores its values", () => {
    const rows = [...values, null];
    expect(analyzeColumn(rows, rows.length, NO_CLASSES).type.kind).toBe(kind);
    expect(decodeRows(encodeRows(rows, NO_CLASSES), NO_CLASSES).map(textOf)).toEqual(rows.map(textOf));
  });

  it.each([1, values.length])("has a group for each of its first %i values, with the hash of that key", (count) => {
    const keys = values.slice(0, count);
    const index = new KeyIndex();
    expect([...keys, ...keys].map((key) => index.groupIdOf(key))).toEqual([...keys.keys(), ...keys.keys()]);
    expect(values.map((key) => index.find(key))).toEqual(values.map((_, at) => (at < count ? at : -1)));
    expect(keys.map((_, at) => textOf(index.keyAt(at)))).toEqual(keys.map(textOf));
    expect([...index.hashes()]).toEqual(keys.map(hashKey));
  });
});
