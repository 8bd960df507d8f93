import { expect, it } from "vitest";
import { deltaFieldsOf, tableSqlType } from "../../types/delta-types.js";
import { parseSchema } from "./parse-columns.js";

it.each([
  ["tinyint, byte", "TINYINT"],
  ["smallint, short", "SMALLINT"],
  ["INT, integer", "INTEGER"],
  ["bigint, long", "BIGINT"],
  ["real, float", "FLOAT"],
  ["double", "DOUBLE"],
  ["binary", "BLOB"],
  ["date", "DATE"],
  ["timestamp, timestamp_ltz", "TIMESTAMP WITH TIME ZONE"],
  ["timestamp_ntz", "TIMESTAMP"],
  ["decimal, numeric(10), dec(10,0)", "DECIMAL(10,0)"],
  ["map<string,array<decimal(38,2)>>", "MAP(VARCHAR, DECIMAL(38,2)[])"],
  ["struct<x:boolean>, struct<x boolean>", 'STRUCT("x" BOOLEAN)'],
])("Spark's %s is %s, and is stored in Delta as that again", (names, sql) => {
  for (const name of names.split(", ")) {
    const type = tableSqlType(parseSchema(`a ${name}`, "schema")[0].type);
    expect([type.sql, tableSqlType(deltaFieldsOf([{ name: "a", type }])[0].type).sql]).toEqual([sql, sql]);
  }
});

it.each(["a decimal(39,0)", "a decimal(2,3)", "a varchar(5)", "a array<int", "a"])("refuses %s", (text) => {
  expect(() => parseSchema(text, "schema")).toThrow("Spark's DDL");
});
