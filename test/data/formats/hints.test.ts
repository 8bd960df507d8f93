/** Errors name the option of the CSV readers that is probably missing. */

import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { failureOf, startFixture } from "./kit.ts";

const { vc, put } = await startFixture();
const session = await SqlSession.create(vc);
const schema = z.object({ name: z.string(), delay: z.number().nullable() });
const typeNames = { name: "varchar", delay: "double" };
const messageOf = async (action: Promise<unknown>) => (await failureOf(action)).message;

it.each(["NA", "\\N"])("suggests nullValue for %s in a number", async (value) => {
  const path = put(`missing-${value[0] === "N"}.csv`, `name,delay\na,1\nb,${value}\n`);
  session.read.csv(path).createOrReplaceTempView("flights");
  for (const action of [
    () => vc.csvFile(path, { schema }).collect(),
    () => session.read.csv(path, { schema: typeNames }).collect(),
    () => session.sql("select delay::double from flights").collect(),
  ])
    expect(await messageOf(action())).toContain(`nullValue: ${JSON.stringify(value)}`);
});

it("needs no hint for another separator", async () => {
  const path = put("separated.csv", '"name";"delay"\n"a";1\n');
  for (const rows of [
    vc.csvFile(path, { schema }),
    session.read.csv(path, { schema: typeNames }),
    session.read.csv(path),
  ])
    expect(await rows.collect()).toEqual([{ name: "a", delay: 1 }]);
  expect(await vc.csvFile(path, { schema, header: false, skip: 1 }).collect()).toEqual([{ name: "a", delay: 1 }]);
});

it("suggests nothing for other bad values", async () => {
  const path = put("other.csv", "name,delay\na;b,late\n");
  expect(await messageOf(vc.csvFile(path, { schema }).collect())).not.toMatch(/option (?:nullValue|sep)/);
});
