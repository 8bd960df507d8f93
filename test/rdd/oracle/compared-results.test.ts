/** The result of an action holds copies. A driver that compares them by identity gets the answer of arrays, or a warning. */

import { expect, it } from "vitest";
import { load, onArray, vc, WARNED } from "./comparing-programs.ts";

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
  "const without = (all, some) => all.filter((u) => !some.includes(u)); without(users, []); return without(users, late);",
  "const isLate = (user) => late.includes(user); return users.filter(isLate);",
  "let pending = users; const done = await vc.parallelize(pending).collect(); pending = pending.filter((u) => !done.includes(u));",
  "let done = []; for (const round of [1, 2]) done = await vc.parallelize(users.filter((u) => !done.includes(u))).collect();",
  `let pending = users;
   for (const round of [1, 2]) {
     const failed = await vc.parallelize(pending).filter((user) => user.id < 2).collect();
     if (pending.every((user) => failed.includes(user))) break;
     pending = failed;
   }`,
  "return rows.collect().then((all) => users.filter((user) => !all.includes(user)));",
  "for await (const user of rows.toLocalIterator()) if (users.includes(user)) return user;",
  "const items = [{}]; const all = await vc.parallelize(items.map((item) => ({ item }))).collect(); return items.includes(all[0].item);",
  "const lodash = { difference: () => [] }; return lodash.difference(users, late);",
  "const lodash = { without: () => [] }; return lodash.without(users, ...late);",
  "const lodash = { includes: () => false }; return users.filter((user) => !lodash.includes(late, user));",
  "const lodash = { uniq: () => [] }; return lodash.uniq([...users, ...late]);",
  "return Object.groupBy(late, (user) => user.role.name).admin.includes(users[499]);",
  "const counts = new Map(users.map((u) => [u, 0])); for (const u of late) counts.set(u, counts.get(u) + 1);",
  "const seen = new Set(users); for (const user of late) if (!seen.has(user)) seen.add(user);",
  "const has = (all, one) => all.includes(one); return [has(late.map((u) => u.id), 0), has(late, users[0])];",
  "const roleOf = (x) => x.role ?? x; return late.filter((user) => roleOf(user) === roleOf(users[0]));",
  `class Job {
     constructor(items) { this.items = items; }
     async run() { this.valid = await vc.parallelize(this.items).collect(); }
     rejected() { return this.items.filter((item) => !this.valid.includes(item)); }
   }
   await new Job([{}]).run();`,
])("warns about %s", async (body) => {
  await expect(load(body)(vc)).rejects.toMatchObject(WARNED);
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
  "const has = (all, one) => all.includes(one); return [has(users, users[0]), has(late, late[0])];",
  "let all; try { all = await rows.collect(); all = all.map((u) => users[u.id]); } finally {} return all.includes(users[0]);",
  "let all = []; all.push(...late); all = all.map((u) => users[u.id]); return all.includes(users[499]);",
  "const found = new Map(late.map((u) => [users[u.id], u])); for (const [user] of found) return users.indexOf(user);",
  "let pool = users; for (const round of [1, 2]) { pool = await vc.parallelize(pool).collect(); pool = pool.filter((u) => u !== pool[0]); } return pool;",
  "let node = { next: late[0] }; while (node.next) node = node.next; return late.includes(node);",
  'const idOf = (x) => (typeof x === "object" ? x.id : x); return late.some((u) => idOf(u) === idOf(users[499]));',
  'function idOf(x) { if (typeof x === "number") return x; return x.id; } return late.map(idOf).indexOf(idOf(users[499]));',
  'const key = (x, name) => (name ? x[name] : x); return key(late[0], "id") === key(users[491], "id");',
  "const key = (x) => x.id ?? x; return new Set(late.map(key)).has(key(users[499]));",
  'const get = (o, path) => path.reduce((a, k) => a[k], o); return get(late[0], ["id"]) === get(users[491], ["id"]);',
  `const dates = [new Date(5)];
   const [date] = await vc.parallelize(dates).collect();
   const plain = (x) => (x instanceof Date ? x.getTime() : x);
   return plain(date) === plain(dates[0]);`,
  "let [a, b] = [late, users]; if (a.length) { a = a.map((u) => u.id); b = b.map((u) => u.id); } return a.includes(b[499]);",
  "const s = { all: users }; s.all = late; return new Set(s.all).has(s.all[0]);",
  "async function forever() { return forever(); } return late.length === users.length;",
  `class Day { static ODD = new Day(1); static EVEN = new Day(0); constructor(rest) { this.rest = rest; } }
   const days = [Day.ODD, Day.EVEN];
   const odd = await vc.parallelize(days).filter((day) => day.rest === 1).collect();
   return days.indexOf(odd[0]);`,
])("agrees with arrays about %s", async (body) => {
  const program = load(body);
  expect(await program(vc)).toEqual(await program({ parallelize: onArray }));
});
