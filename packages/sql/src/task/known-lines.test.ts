import { expect, it } from "vitest";
import { JsonTape } from "volley/internal";
import { listType, scalarType, structType } from "../types/sql-type.js";
import { knownFieldsTest, PLAIN_VALUES, planOfType, UNQUOTED_VALUES } from "./known-lines.js";

const struct = (types) => structType(Object.entries(types).map(([name, type]) => ({ name, type })));
const ROW = struct({
  n: scalarType("BIGINT"),
  x: scalarType("DOUBLE"),
  text: scalarType("VARCHAR"),
  none: scalarType("SQLNULL"),
  list: listType(struct({ ok: scalarType("BOOLEAN") })),
});

it.each([
  ["{}", true, true],
  ['{"list":[null,{"ok":true}],"none":null,"n":-123456789012345678,"x":1e-7,"text":"a\\n"}', true, true],
  ['{"n":1234567890123456789}', false, true],
  ['{"n":1.0}', false, true],
  ['{"x":1234567890123456}', false, true],
  ['{"x":1e100}', false, true],
  ['{"list":[{"ok":1}]}', false, true],
  ['{"n":"1"}', false, false],
  ['{"x":"\\u0031"}', false, false],
  ['{"n":"1","n":1}', false, false],
  ['{"none":0}', false, false],
  ['{"other":1}', false, false],
  ['{"list":[{"other":1}]}', false, false],
  ['{"list":{}}', false, false],
  ['{"text":{"a":1}}', false, false],
  ["[]", false, false],
])("%s is plain: %s, and has only known fields: %s", (line, ...expected) => {
  const tape = new JsonTape(planOfType(ROW), JSON.parse);
  const slot = tape.findLine(Buffer.from(`${line}\n`), 0);
  expect([PLAIN_VALUES, UNQUOTED_VALUES].map((tests) => knownFieldsTest(ROW, tests)(tape, slot))).toEqual(expected);
});
