/** Combines the ways in which a driver awaits a result and passes it on, before it compares the rows by identity. */

import { describe, expect, it } from "vitest";
import { load, onArray, vc, WARNED } from "./comparing-programs.ts";

/** Each of these leaves the result of `ACTION` in the variable `a`. */
const AWAITS = [
  "const a = await ACTION;",
  "let a; try { a = await ACTION; } catch { a = await ACTION; }",
  "let a = []; for (let n = 0; n < 3; n++) { try { a = await ACTION; break; } catch (error) { if (n > 0) throw error; } }",
  "let a; a ??= await ACTION;",
  "const a = await ACTION.catch((error) => { throw error; }).finally(() => {});",
  "const a = await ACTION.then((all) => all.slice());",
  "const promise = ACTION; const a = await promise;",
  "const a = await Promise.race([ACTION, new Promise(() => {})]);",
  "const [{ value: a, reason }] = await Promise.allSettled([ACTION]); if (reason) throw reason;",
  "const timed = async (f) => ({ ms: 0, a: await f() }); const { a } = await timed(() => ACTION);",
  "const a = (await Promise.all([1].map(() => ACTION))).flat();",
  "const retry = async (f) => f().catch(f); const a = await retry(() => ACTION);",
  "async function run() { try { return { a: await ACTION }; } finally {} } const { a } = await run();",
  "let a; await fill(); async function fill() { a = await ACTION; }",
  "class Job { run() { return ACTION; } } const a = await new Job().run();",
];

/** Each of these passes the elements of the array `FROM` to a new variable `TO`. */
const STEPS = [
  "const TO = FROM.length > 0 ? FROM : [];",
  "const TO = Array.from(new Set(FROM ?? []));",
  "let TO = []; TO = TO.concat(FROM);",
  "let TO; [TO] = [FROM];",
  "const [, ...TO] = [0, ...FROM];",
  "const TO = []; for (let i = 0; i < FROM.length; i++) TO[i] = FROM[i];",
  "const TO = FROM.map((u) => { return { u }; }).flatMap(({ u }) => (u ? [u] : []));",
  "const TO = [...new Map(FROM.map((u) => [u.id, u])).values()];",
  "const TO = Object.values(Object.fromEntries(FROM.map((u) => [u.id, u])));",
  "const TO = FROM.reduce((all, u) => [...all, u], []);",
  "const TO_ = { all: [] }; FROM.forEach((u) => TO_.all.push(u)); const TO = { ...TO_ }.all;",
  "const TO_ = {}; TO_.all = FROM; const TO = TO_.all;",
  "function TO_(all) { return all.slice(); } TO_(users); TO_(late); const TO = TO_(FROM);",
];

describe.each(AWAITS.map((awaited, index) => [awaited, index] as const))("after %s", (awaited, offset) => {
  const step = (index: number, from: string, to: string) =>
    STEPS[index % STEPS.length]?.replaceAll("FROM", from).replaceAll("TO", to);
  const program = (index: number, between: string) =>
    load(`${awaited.replaceAll("ACTION", "rows.filter((user) => user.id > 2).collect()")}
      ${step(index, "a", "b")}
      const c = ${between};
      ${step(index + offset, "c", "valid")}
      ${step(index + 2 * offset, "users", "inputs")}
      return inputs.filter((user) => !valid.includes(user));`);

  it("warns on every route to the comparison, unless the program looks up the originals", async () => {
    for (const index of STEPS.keys()) {
      await expect(program(index, "b")(vc), STEPS[index]).rejects.toMatchObject(WARNED);
      const right = program(index, "b.map((user) => users[user.id])");
      expect(await right(vc), STEPS[index]).toEqual(await right({ parallelize: onArray }));
    }
  });
});
