import { expect, it } from "vitest";
import { inferText } from "./infer-text.js";

// Each column is its values, separated by bars.
it.each([
  ["BOOLEAN", ["true|False|TRUE"]],
  ["BIGINT", ["1|-2|0", "9223372036854775807"]],
  ["HUGEINT", ["9223372036854775808", "10000000000000000000000"]],
  ["DOUBLE", ["1|2.5|1e3", "0.0|-0.0", "1|NaN", "0.10000000000000001"]],
  ["DECIMAL(38,18)", ["0.123456789012345678", "9007199254740993|0.5"]],
  ["DATE", ["2026-01-05"]],
  ["TIMESTAMP", ["2026-01-05|2026-01-05 10:00:00.123456"]],
  ["TIMESTAMP_NS", ["2026-01-05 10:00:00.1234567"]],
  ["TIMESTAMP WITH TIME ZONE", ["2026-01-05T10:00:00Z", "2026-01-05|2026-01-05 10:00:00-05:00"]],
  ["VARCHAR", ["02134|10115", "+4915112345678", "+1|+44", "1.1|1.10", " 1", "NaN", "1|n/a", "true|1"]],
  ["VARCHAR", ["1e400", "1e-400", "9".repeat(40), "2026-02-30", "2026-01-05 10:00:00.1234567891"]],
])("infers %s for %j", (type, columns) => {
  expect(columns.map((values) => inferText(values.split("|")).type.sql)).toEqual(columns.map(() => type));
});
