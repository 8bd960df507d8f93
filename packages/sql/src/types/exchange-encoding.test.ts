import { expect, it } from "vitest";
import { containsVariant, decode, encode } from "./exchange-encoding.js";
import { listType, mapType, scalarType, structType } from "./sql-type.js";

const [INT, INTERVAL, VARIANT] = ["INTEGER", "INTERVAL", "VARIANT"].map((id) => scalarType(id));

it.each([
  [listType(INT), /^x$/, /^CAST\(x AS INTEGER\[\]\)$/],
  [scalarType("HUGEINT"), /IS NULL THEN CAST\(x AS VARCHAR\)/, /coalesce.*'small'.*'large'/],
  [listType(listType(INTERVAL)), /x0, lambda x1: CAST\(x1 AS VARCHAR/, /x0, lambda x1: CAST\(x1 AS INTERVAL/],
  [structType([{ name: "a", type: INTERVAL }]), /x IS NOT NULL.*m0 := .*\(x, 1\)/, /x IS NOT NULL.*"a" := .*'m0'/],
  [mapType(INT, VARIANT), /map_entries.*'metadata'.*'value'/, /map_from_entries.*variant_bytes_to_variant/],
])("encodes only what Parquet would change (%#)", (type, encoded, decoded) => {
  expect([encode("x", type), decode("x", type)]).toEqual(
    [encoded, decoded].map((pattern) => expect.stringMatching(pattern)),
  );
});

it("finds a nested VARIANT", () => {
  expect([listType(VARIANT), listType(INT)].map(containsVariant)).toEqual([true, false]);
});
