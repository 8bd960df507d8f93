import { expect, it } from "vitest";
import { scalarEncoder } from "./column-values.js";

it.each([
  [{ kind: "int32" }, [2 ** 31 - 1, -(2 ** 31)], [2 ** 31 - 1, -(2 ** 31)], [2 ** 31, 1.5, "1"]],
  [{ kind: "safeint" }, [2 ** 53 - 1], [2n ** 53n - 1n], [2 ** 53, 0.5]],
  [{ kind: "bigint" }, [-(2n ** 63n), 7], [-(2n ** 63n), 7n], [2n ** 63n, 2 ** 53]],
  [{ kind: "int32", stored: "int8" }, [127, -128], [127, -128], [128, -129]],
  [{ kind: "int32", stored: "uint16" }, [65_535], [65_535], [65_536, -1]],
  [{ kind: "bigint", stored: "uint64" }, [2n ** 64n - 1n], [2n ** 64n - 1n], [2n ** 64n, -1n]],
  [{ kind: "number", stored: "float32" }, [0.5, Number.NaN], [0.5, Number.NaN], [0.1, 2 ** 24 + 1]],
  [{ kind: "date" }, [new Date(-1)], [-1000n], [new Date(Number.NaN), 5]],
  [{ kind: "date", stored: "date" }, [new Date("1969-12-31"), "1970-01-03"], [-1, 2], [new Date(1)]],
  [{ kind: "date", stored: "timestamp_ns" }, [new Date(2)], [2_000_000n], [new Date("2263-01-01")]],
  [{ kind: "decimal", precision: 4, scale: 2 }, ["-12.5"], [-1250n], ["100", "0.001"]],
  [{ kind: "string" }, ["😀"], ["😀"], ["\ud83d", 1]],
  [{ kind: "string", stored: "uuid" }, [], [], ["f79c3e09"]],
  [{ kind: "boolean" }, [false], [false], [0, "true"]],
])("a column of %j stores only what it holds exactly", (type, values, stored, refused) => {
  expect([...values, ...refused].map(scalarEncoder(type))).toEqual([...stored, ...refused.map(() => undefined)]);
});
