/** Values of which Spark and DuckDB keep different parts: decimals too wide for one type, and repeated keys of JSON. */

import { expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc } = await startFixture();
const session = await F.SqlSession.create(vc);
const value = async (text: string) => (await session.sparkSql(`select ${text} v`).first())?.v;

it("rounds the fraction if two decimals have no common type that holds both", async () => {
  expect(await value("cast(99999999.99 as decimal(38,0)) = cast(99999999.5 as decimal(38,18))")).toBe(true);
  expect(await value("cast(99999999.99 as decimal(20,0)) = cast(99999999.5 as decimal(38,18))")).toBe(false);
});

it("fails if JSON repeats a field that from_json reads", async () => {
  await expect(value(`from_json('{"a":7,"a":8}', 'a int').a`)).rejects.toThrow("repeats a key");
  expect(await value(`from_json('{"a":7,"b":1,"b":2}', 'a int').a`)).toBe(7);
  expect(await value(`from_json('{}', 'a int').a`)).toBeNull();
});
