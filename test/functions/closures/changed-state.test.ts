/** A task's change to captured state is reported, whatever the form of its code. A client gets only advice. */

import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";

const LOST = "return the value.*accumulator.*from-a-loop";
const CLIENT = "creates its own.*vc.setup";
const LARGE = "Array.from({ length: 12000 }, (_, id) => ({ id, name: NaN, tags: [], at: { x: id / 7 } }))";

/** Declarations, the function passed to `map`, and the name and remedy of the error or the advice that is due. */
const PROGRAMS: readonly (readonly [declarations: string, fn: string, name?: string, advice?: string])[] = [
  ["let count = 0;", "(x) => (count += x)", "count", LOST],
  ["let last;", "(x) => { last = x; }", "last", LOST],
  ["let last = 0;", "(x) => { if (x % 2) last = x; return last; }", "last", LOST],
  ["let first;", "(x) => x - (first ??= x)", "first", LOST],
  ["let header;", "(x) => { const cells = [x]; if (!header) header = cells; return header[0]; }", "header", LOST],
  [
    "let squares;",
    "(x) => { if (!squares) { const made = [0, 1, 4]; squares = made; } return squares[x]; }",
    "squares",
    LOST,
  ],
  [
    "let format; const formatOf = (locale) => (format ??= new Intl.NumberFormat(locale));",
    "(x) => formatOf('de').format(x)",
    "format",
    CLIENT,
  ],
  ["const bad = [];", "(x) => x === 7 && bad.push(x)", "bad", LOST],
  ["const seen = new Set(); const note = (x) => seen.add(x).size;", "(x) => note(x)", "seen", LOST],
  ["const stats = { inner: { n: 0 } }; const bump = (o) => o.n++;", "() => bump(stats.inner)", "stats", LOST],
  [
    "class Tally { #n = 0; note(x) { this.#n += x; } } const tally = new Tally();",
    "(x) => tally.note(x)",
    "tally",
    LOST,
  ],
  [`const rows = ${LARGE};`, "() => rows[4321].at.x += 0.5", "rows", LOST],
  [`const byId = new Map(${LARGE}.entries());`, "() => byId.get(4321).tags.push(1)", "byId", LOST],
  [`const byId = { ...${LARGE} };`, "() => (byId[4321].name = 'new')", "byId", LOST],
  [`const b = vc.broadcast(${LARGE});`, "() => delete b.value[4321].at", "b", "Copy the value"],
  ["const b = vc.broadcast(new Float64Array(50000));", "() => b.value[4321]++", "b", "Copy the value"],
  [`class Item { n = 0; } const items = ${LARGE}.map(() => new Item());`, "() => items[4321].n++", "items", LOST],
  [`const rows = ${LARGE};`, "(x) => rows[x].at.x"],
  ["class Ids { static next = 0; }", "() => Ids.next++", "Ids", LOST],
  ["const next = ((s) => () => (s = (s * 48271) % 2147483647))(42);", "() => next()", "s", LOST],
  ["const tools = { dice: mersenne(1) };", "() => tools.dice.next()", "tools", LOST],
  ["const draw = randomNormal.source(randomLcg(0.5))();", "() => draw()", "draw", LOST],
  ["const memo = new Map();", "(x) => memo.get(x) ?? memo.set(x, 1).size", "memo", LOST],
  ["const table = vc.broadcast({ n: 0 });", "() => table.value.n++", "table", "Copy the value"],
  ["let g; const seeded = (s) => () => (s = (s * 16807) % 2147483647);", "() => (g ??= seeded(1))()", "g", CLIENT],
  ["let g;", "() => (g ??= mersenne(1)).next()", "g", CLIENT],
  ["let g; const dice = () => (g ??= mersenne(1)); dice();", "() => dice().next()", "g", LOST],
  ["let g = null;", "() => { if (!g) g = randomLcg(0.5); return g(); }", "g", CLIENT],
  ["const b = vc.broadcast({ next: ((s) => () => s++)(1) });", "() => b.value.next()", "b", "Copy the value"],
  ["const b = vc.broadcast(randomLcg(0.5));", "() => b.value()", "b", "Copy the value"],
  ["globalThis.count = 0;", "() => globalThis.count++", "globalThis.count", LOST],
  ["globalThis.found = [];", "(x) => found.push(x)", "found", LOST],
  ["function id() { return (id.n = (id.n ?? 0) + 1); }", "() => id()", "id", LOST],
  ["const id = () => (id.n = (id.n ?? 0) + 1);", "() => id()", "id", LOST],
  ["function names() { return (names.known ??= ['a']); }", "() => names()", "names", LOST],
  ["globalThis.limits = { most: 1 };", "() => globalThis.limits.most"],
  ["let scale; const times = (n) => (x) => n * x;", "(x) => (scale ??= times(2))(x)", "scale", CLIENT],
  ["let check;", "(x) => (check ??= new Ajv().compile({ type: 'number', minimum: 3 }))(x)", "check", CLIENT],
  ["let schema;", "(x) => (schema ??= z.object({ x: z.number() })).parse({ x })", "schema", CLIENT],
  ["const b = vc.broadcast(z.object({ x: z.number() }));", "(x) => b.value.parse({ x })"],
  ["const table = vc.broadcast(new Map([[1, 2]]));", "(x) => table.value.get(x)"],
  ["function _kind(x) { return (_kind = (y) => typeof y), _kind(x); }", "(x) => _kind(x)"],
  ["let os;", "() => void (os ??= import('node:os'))", "os", CLIENT],
  ["const sum = vc.longAccumulator();", "(x) => sum.add(x)"],
  ["const schema = z.object({ x: z.number() });", "(x) => schema.parse({ x })"],
  ["const check = new Ajv().compile({ type: 'number', minimum: 3 });", "(x) => check(x)"],
  ["const check = new Ajv().compile({ type: 'number', maximum: 0 });", "(x) => check(x) || check.errors.length"],
  ["const digits = /\\d/g;", "(x) => digits.test(String(x))"],
  ["let table;", "(x) => { if (!table) table = [1]; return table[x]; }", "table", LOST],
  ["let cache;", "(x) => (cache ??= new Map()).get(x)", "cache", LOST],
  ["var _Math;", "(x) => (_Math = Math).max.apply(_Math, [x])", "_Math", CLIENT],
  ["let square;", "(x) => { square = x * x; return square + 1; }", "square", LOST],
  [
    "const pair = new Float64Array(2);",
    "(x) => { pair[0] = x; pair[1] = 1; return Math.hypot(...pair); }",
    "pair",
    LOST,
  ],
  ["const parts = [];", "(x) => { parts.length = 0; parts.push(x); return parts.join(); }", "parts", LOST],
  ["let at = 0; const step = () => at++;", "() => { at = 0; return step() + step(); }", "at", LOST],
  [
    "class Price { n = 1; add(x) { const p = new Price(); p.n += x; return p; } } const p = new Price();",
    "(x) => p.add(x).n",
  ],
  [
    "class Shape { area() { return (this.known ??= 4); } } const shape = new Shape();",
    "() => shape.area()",
    "shape",
    LOST,
  ],
];

const HEADER = `import { VolleyContext } from ${JSON.stringify(pathToFileURL(PACKAGE_ENTRY))}; import { z } from "zod"; import Ajv from "ajv"; \
import { mersenne } from "pure-rand/generator/mersenne"; import { randomLcg, randomNormal } from "d3-random"; \
const vc = await VolleyContext.create({ master: "local[1]" }); \
const print = ({ code, message }) => console.error("failed with", code, message.replaceAll("\\n", " "));`;

it("names the variable, its line and the remedy, and is quiet otherwise", { timeout: 60_000 }, () => {
  const root = join(temporaryDirectory(), "app");
  mkdirSync(root);
  symlinkSync(resolve(import.meta.dirname, "../../../node_modules"), join(root, "node_modules"));
  const lines = PROGRAMS.map(
    ([declarations, fn]) => `{ ${declarations} await vc.range(0, 8, 1, 4).map(${fn}).collect().catch(print); }`,
  );
  writeFileSync(join(root, "main.mjs"), [HEADER, ...lines, "await vc.stop();"].join("\n"));
  const { status, stderr } = spawnSync(process.execPath, ["main.mjs"], { cwd: root, encoding: "utf8" });
  expect(status, stderr).toBe(0);
  const reports = stderr.split("\n").filter((line) => /a task (modifies|creates)|^failed with/.test(line));
  expect(reports).toEqual(
    PROGRAMS.flatMap(([, , name, remedy], index) => {
      if (name === undefined) return [];
      const place = `main\\.mjs:${index + 2}\\)`;
      if (remedy === CLIENT) return expect.stringMatching(`warn: .*\`${name}\`.*${remedy}.*${place}`);
      if (remedy === LOST)
        return expect.stringMatching(`^failed with CAPTURE_MODIFIED .*\`${name}\`.*${place}.*${remedy}`);
      return expect.stringMatching(`^failed with SHARED_DATA_MODIFIED .*\`${name}\`.*${remedy}.*${place}`);
    }),
  );
});
