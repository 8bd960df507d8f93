import { expect, it } from "vitest";
import { makesDay, makesInstant, refuseIgnoredZone, refuseInstantsAsText } from "./zone-casts.js";

const ZONED = { id: "TIMESTAMP WITH TIME ZONE" };
const cast = (from, to, more) => ({
  type: "OPERATOR_CAST",
  return_type: to,
  children: [{ return_type: from }],
  ...more,
});
const list = (child_type) => ({ id: "LIST", type_info: { child_type } });

it("finds the casts that need the time zone", () => {
  expect(
    [{ id: "DATE" }, { id: "TIMESTAMP" }, ZONED].map((type) =>
      [makesInstant(cast(type, ZONED)), makesDay(cast(ZONED, type))].join(),
    ),
  ).toEqual(["true,true", "true,false", "false,false"]);
  expect(() => refuseIgnoredZone([cast({ id: "DATE" }, ZONED, { function_data: { is_default_cast: true } })])).toThrow(
    "ignore timeZone",
  );
  expect(() =>
    refuseInstantsAsText({ comparison: "COMPARE_EQUAL", right: cast(list(ZONED), list({ id: "VARCHAR" })) }),
  ).toThrow("cannot be matched");
  expect(() => [
    refuseIgnoredZone([cast({ id: "DATE" }, ZONED)]),
    refuseInstantsAsText({ type: "COMPARE_EQUAL", left: cast(ZONED, { id: "VARCHAR" }) }),
  ]).not.toThrow();
});
