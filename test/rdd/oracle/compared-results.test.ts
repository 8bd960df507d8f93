/** The result of an action holds copies. A driver that compares them by identity gets the answer of arrays, or a warning. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", warnings: "strict" });
const directory = mkdtempSync(join(tmpdir(), "volley-compared-"));
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

function onArray(rows: readonly unknown[]): object {
  return {
    map: (f: (row: unknown) => unknown) => onArray(rows.map(f)),
    filter: (f: (row: unknown) => boolean) => onArray(rows.filter(f)),
    reduce: (f: (a: unknown, b: unknown) => unknown) => rows.reduce(f),
    collect: async () => [...rows],
  };
}

/** Each program has its own file and captures nothing, because a capture reveals the variables of a whole file. */
function load(body: string): (context: object) => Promise<unknown> {
  const file = join(mkdtempSync(join(directory, "program-")), "main.cjs");
  const source = `module.exports = async (vc) => {
    const Role = { admin: { name: "admin" }, guest: { name: "guest" } };
    const users = [];
    for (let id = 0; id < 500; id++) users.push({ id, role: id % 2 ? Role.admin : Role.guest });
    const rows = vc.parallelize(users);
    const late = await rows.filter((user) => user.id > 490).collect();
    ${body}
  }`;
  writeFileSync(file, source);
  return createRequire(file)(file);
}

it.each([
  "return users.filter((user) => !late.includes(user));",
  "return late.map((user) => users.indexOf(user));",
  "const found = new Set(late); return users.filter((user) => found.has(user));",
  "const ranks = new Map(users.map((user, rank) => [user, rank])); return late.map((user) => ranks.get(user));",
  "const scores = new Map(await rows.map((user) => [user, 1]).collect()); return scores.get(users[0]);",
  "const scored = await rows.map((user) => ({ user })).collect(); return scored.map((s) => s.user).includes(users[3]);",
  "const last = await rows.reduce((a, b) => (a.id > b.id ? a : b)); return users.indexOf(last);",
  "const all = await rows.collect(); return all.filter((user) => !late.includes(user));",
  "return late.filter((user) => user.role === Role.admin);",
  "for (const user of late) if (user.role === Role.admin) return user;",
  "const counts = new Map(); for (const { role } of late) counts.set(role, (counts.get(role) ?? 0) + 1); return counts;",
  "return new Set(late.map((user) => user.role)).size;",
  "return new Set([...users, ...late]).size;",
  "const rest = new Set(users); for (const user of late) rest.delete(user); return rest.size;",
  "const ranks = new Map(); for (const user of users) ranks.set(user, 1); return ranks.get(late[0]);",
  "const [a, b] = await Promise.all([rows.collect(), rows.take(2)]); return a.filter((user) => b.includes(user));",
  "const seen = await rows.map((user) => Object.assign(user, { isSeen: true })).collect(); return users.indexOf(seen[0]);",
  "function run(list) { return vc.parallelize(list).collect(); } return (await run(users)).includes(users[0]);",
  "const without = (all, some) => all.filter((user) => !some.includes(user)); return without(users, late);",
])("warns about %s", async (body) => {
  await expect(load(body)(vc)).rejects.toMatchObject({ details: { warning: "COPY_COMPARED" } });
});

it.each([
  "return users.filter((user) => late.some((other) => other.id === user.id));",
  "const key = 'id'; return late.map((user) => users.findIndex((other) => other[key] === user[key]));",
  "const ids = new Set(late.map((user) => user.id)); return users.filter((user) => ids.has(user.id));",
  "const byId = new Map(users.map((user) => [user.id, user])); return late.map((user) => byId.get(user.id));",
  "return late.map((user) => users[user.id]).includes(users[499]);",
  "const pick = (list) => list[0]; const best = pick(late); return late.filter((user) => user !== best);",
  "const ids = await rows.collect().then((all) => all.map((u) => u.id)); return late.map((u) => ids.includes(u.id));",
  "const names = await rows.map((u) => ({ role: u.role.name })).collect(); return names[1].role === Role.admin.name;",
  "return late.filter((user) => user.role.name === Role.admin.name);",
  "let pool = users; const next = await vc.parallelize(pool).collect(); pool = next.slice(1); return pool.includes(next[1]);",
  "for (const user of late) user.role = Role[user.role.name]; return late.filter((user) => user.role === Role.admin);",
  "const seen = new Set(); for (const user of late) seen.add(user); return seen.has(late[0]);",
  "async function forever() { return forever(); } return late.length === users.length;",
  `class Day { static ODD = new Day(1); static EVEN = new Day(0); constructor(rest) { this.rest = rest; } }
   const days = [Day.ODD, Day.EVEN];
   const odd = await vc.parallelize(days).filter((day) => day.rest === 1).collect();
   return days.indexOf(odd[0]);`,
])("agrees with arrays about %s", async (body) => {
  const program = load(body);
  expect(await program(vc)).toEqual(await program({ parallelize: onArray }));
});
