import { expect, it } from "vitest";
import { scalarType, structType } from "../types/sql-type.js";
import { literalOperand, Operand } from "./operand.js";
import { bround, dropField, formatted, hex, round, sequence, sha2, shift } from "./typed-functions.js";

const x = (id) => new Operand("x", scalarType(id));
const sql = (text) => literalOperand(text);

it("rounds to Spark's types, and half to even", () => {
  expect(
    ["1", "5", "-4"].map((places) =>
      round(sql("12.345"), sql(places))
        .match(/\((\d+), ?(\d+)\)\)$/)
        .slice(1)
        .join(),
    ),
  ).toEqual(["4,1", "6,3", "5,0"]);
  expect(bround(sql("1.25"), sql("1"))).toMatch(/% \.2 = \.05 THEN .* % \.1 END/);
  expect(bround(x("INTEGER"), sql("-1"))).toContain("abs(x) % 20 = 5 THEN x - x % 10");
  expect(() => round(x("DOUBLE"), x("INTEGER"))).toThrow("integer constant");
});

it("shifts, pads and counts as Java does", () => {
  expect(shift("right")(x("BIGINT"), sql("1"))).toContain("& 63");
  expect(shift("left")(x("SMALLINT"), sql("1"))).toMatch(
    /& 31.*\+ 2147483648\) & 4294967295\) - 2147483648 AS INTEGER/,
  );
  expect(formatted(x("VARCHAR"), "%-5.2s")).toMatch(/left\(.*, 2\).*rpad\(.*, 5\)/);
  expect(() => formatted(x("DOUBLE"), "%d")).toThrow("fits %d");
  expect(sequence(x("INTEGER"), x("BIGINT"))).toMatch(/<= x THEN 1 ELSE -1.*BIGINT\[\]/);
  expect(() => hex(x("DOUBLE"))).toThrow("hex takes");
  expect(() => sha2(x("BLOB"), sql("512"))).toThrow("only the constant 256");
});

it("drops a field by its path", () => {
  const struct = new Operand("x", structType(["a", "b"].map((name) => ({ name, type: scalarType("DATE") }))));
  expect(dropField(struct, sql("'A'"))).toContain(`struct_pack("b" := struct_extract(x, 'b'))`);
  expect(() => dropField(struct, sql("'a.c'"))).toThrow("takes a struct");
});
