/** Some of `npm run programs`. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { onEveryMaster } from "../kit/masters.ts";
import { prelude } from "./prelude.ts";
import { differenceIn, programOf } from "./program.ts";

const folder = mkdtempSync(join(tmpdir(), "volley-programs-"));
const path = join(folder, "lines");
afterAll(() => rmSync(folder, { recursive: true }));

const POINTS = "vc.range(0, 300).map((i) => ({ x: filled(i), y: w.map((v) => v + i) })).cache()";

onEveryMaster("programs", (context) => {
  it("of random shapes give the answers of arrays", { timeout: 120_000 }, async () => {
    for (let seed = 1; seed <= 60; seed++) {
      const program = programOf(seed, 400);
      expect(await differenceIn(program, context(), path), `seed ${seed}\n${program.body}`).toBeUndefined();
    }
  });

  it.each([
    "map(({ x }) => { x[0]++; return x; }).map((x) => dot(x, x))",
    "filter(({ y }) => { y.reverse(); return true; }).map(({ y }) => dot(y, w))",
    "filter((p) => addTo(p.x, w)[0] > 5)",
    "filter((p) => math.addTo(p.y, w)[0] > 5).map((p) => JSON.stringify(p))",
    "map((p) => p.x).cache().filter((x) => addTo(x, w)[0] > 5)",
  ])("go on with a cached vector as it was changed: %s", async (steps) => {
    const program = { prelude: `"use strict";${prelude(9)}`, body: `return ${POINTS}.${steps}.collect();`, lines: [] };
    expect(await differenceIn(program, context(), path)).toBeUndefined();
  });

  it.each([
    "map((r) => { const pair = r.pair; pair[0]++; return r.pair[0]; })",
    "map((r) => { const { at } = r; at.x = -1; return r.at.x; })",
    "cache().map((r) => { const pair = r.pair; pair[0]++; return r.pair[0]; })",
    "cache().map((r) => { const { at } = r; at.x = -1; return r.at.x; })",
  ])("read inside of an element what was changed under another name: %s", async (steps) => {
    const body = `return vc.range(0, 300).map((i) => ({ pair: [i, 1], at: { x: i } })).${steps}.collect();`;
    expect(await differenceIn({ prelude: '"use strict";', body, lines: [] }, context(), path)).toBeUndefined();
  });

  it.each([
    "map((i) => ({ x: i % 2 ? BigInt(i) : String(i) })).cache().map((r) => (typeof r.x === 'string' ? +r.x : 0))",
    "map((i) => ({ x: new Date(i) })).cache().map((r) => { r.x.setUTCHours(3); return +r.x; })",
    "map((i) => [[i], i]).cache().map((r) => { r[0].pop(); return Number(r[0]); })",
    "map((i) => ({ x: String(i) })).cache().map((r) => w.map((v) => v + Number(r.x)))",
  ])("make a number where their text says so, not before: %s", async (steps) => {
    const program = { prelude: prelude(2), body: `return vc.range(0, 300).${steps}.collect();`, lines: [] };
    expect(await differenceIn(program, context(), path)).toBeUndefined();
  });
});
