/**
 * State that is set on first use either initializes something, or carries something from one row to later ones. Each form
 * is combined with each place that can hold the state. Arrays are the oracle for which of the two it is.
 */

import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { afterAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { temporaryDirectory } from "../../kit/marker-files.ts";

type RowFunction = (line: string) => unknown;

const LINES = ["id,name", "1,ada", "2,bob", "3,cy"];
const WARNED = { details: { warning: "CAPTURE_MODIFIED" } };
const vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent", warnings: "strict" });
afterAll(() => vc.stop());

const HELPERS = `
  const converterOf = (header) => (line) => header + line;
  let cells;
  const load = (path) => [path, "1,ada"];`;

/** Each is the body of a function of `line`. */
const CARRIED = [
  "if (!STATE) { STATE = true; return null; } return line;",
  "if (!STATE) { STATE = true; return false; } return true;",
  "if (STATE) return line; STATE = true; return null;",
  "if (STATE !== true) { STATE = true; return null; } else { return line; }",
  "return STATE ? line : (STATE = !0, null);",
  "const out = []; for (const each of [line]) { if (!STATE) { STATE = true; continue; } out.push(each); } return out;",
  "const out = [line]; if (!STATE) { out.unshift('title'); STATE = true; } return out;",
  "if (!STATE) { STATE = true; line = line.slice(1); } return line;",
  "return [...(function* () { if (!STATE) { STATE = true; yield 'title'; } yield line; }).call(this)];",
  "const isFirst = !STATE; STATE ||= true; return isFirst;",
  "const prefix = STATE ? ',' : '['; if (!STATE) STATE = true; return prefix + line;",
  "if (!STATE) { if (line === '1,ada') STATE = true; return null; } return line;",
  "if (!STATE && line.startsWith('id')) STATE = 'users'; return STATE || null;",
  "if (line.startsWith('id')) STATE ||= 'users'; return STATE || null;",
  "if (!line.startsWith('id')) return STATE || null; STATE = 'users'; return null;",
  "STATE ||= line === '1,ada'; return STATE;",
  "if (!STATE) STATE = line; return STATE;",
  "if (!STATE) { const cells = line.split(','); STATE = cells; return null; } return STATE[0] + line;",
  "if (!STATE) { const cells = line.split(','); STATE = cells; } return { first: STATE[0], line };",
  "if (!STATE) { STATE = converterOf(line); return null; } return STATE(line);",
  "STATE ||= new RegExp(line[0]); return STATE.test(line);",
  "const bytes = Buffer.from(line); STATE ||= bytes; return bytes.compare(STATE);",
  "const bytes = Buffer.from(line); const order = STATE ? bytes.compare(STATE) : 0; STATE = bytes; return order;",
  "if (!STATE) { const seen = new Set(); for (const c of line) seen.add(c); STATE = seen; } return STATE.has('i');",
  "cells = line.split(','); if (!STATE) STATE = cells; return STATE[0] + cells[0];",
  "if (!STATE) { for (const c of ['i', '2']) { if (line.includes(c)) STATE = c; } } return STATE;",
  "STATE = (STATE || 0) + 1; return STATE;",
  "if (!STATE) STATE = 0; return ++STATE;",
];

const INITIALIZED = [
  "if (!STATE) { load('a'); STATE = true; } return line;",
  "if (!STATE) { STATE = true; void `the first line is ` + line; } return line;",
  "if (line.includes('a')) { if (!STATE) { STATE = true; load(line); } return null; } return line;",
  "if (!STATE) { const words = load('a'); STATE = new Set(words); } return STATE.has(line);",
  "if (line === '') return null; STATE ||= 3; return line.slice(0, STATE);",
  "if (!STATE) STATE = converterOf('a'); return STATE(line);",
  "STATE ||= new Uint8Array(line.length + 9); return new TextEncoder().encodeInto(line, STATE).written;",
  "const patternOf = (source) => (STATE ||= new RegExp(source)); return line.split(patternOf(','));",
];

/** Each gives the state's expression, and the statements that return the function. */
const HOLDERS: Record<string, readonly [state: string, source: string]> = {
  "an unset variable": ["state", "let state; return (line) => { BODY };"],
  "a variable that is false": ["state", "let state = false; return (line) => { BODY };"],
  "an empty variable of a helper": ["state", "let state = ''; function f(line) { BODY } return (row) => f(row);"],
  "a missing field": ["this.state", "const it = new (class { f(line) { BODY } })(); return (row) => it.f(row);"],
  "a private field": [
    "this.#state",
    "const it = new (class { #state = null; f(line) { BODY } })(); return (row) => it.f(row);",
  ],
};

let numScripts = 0;

/** Each script has its own name, because a slot limits its checks for each place in the code. */
function compile(source: string): RowFunction {
  numScripts++;
  return runInThisContext(`(() => { ${HELPERS} ${source} })()`, { filename: `carried-${numScripts}.js` });
}

async function expectWarning(source: string): Promise<void> {
  const halves = [LINES.slice(0, 2), LINES.slice(2)].flatMap((half) => half.map(compile(source)));
  expect(halves).not.toEqual(LINES.map(compile(source)));
  await expect(vc.parallelize(LINES, 2).map(compile(source)).collect()).rejects.toMatchObject(WARNED);
}

async function expectSameAsArrays(source: string): Promise<void> {
  expect(await vc.parallelize(LINES, 2).map(compile(source)).collect()).toEqual(LINES.map(compile(source)));
}

describe.each(Object.entries(HOLDERS))("%s", (_name, [state, source]) => {
  const sourceOf = (body: string) => source.replace("BODY", body.replaceAll("STATE", state));
  it.each(CARRIED)("warns of %s", (body) => expectWarning(sourceOf(body)));
  it.each(INITIALIZED)("is quiet about %s", (body) => expectSameAsArrays(sourceOf(body)));
});

describe("the members of a class", () => {
  const sourceOf = (members: string) => `class P { ${members} } const it = new P(); return (row) => it.f(row);`;

  it.each([
    "f(line) { if (!this.header) { Object.assign(this, { header: line }); return null; } return this.header + line; }",
    "f(line) { if (!this.convert) { this.read(line); return null; } return this.convert(line); } read(line) { this.convert = converterOf(line); }",
    "f(line) { if (this.hasHeader) return line; this.hasHeader = true; }",
    "static header; f(line) { P.header ??= line; return P.header + line; }",
    "static g(line) { this.header ??= line; return this.header + line; } f(line) { return P.g(line); }",
  ])("warns of %s", (members) => expectWarning(sourceOf(members)));

  it.each([
    "f(line) { if (this.pattern) return this.pattern.test(line); this.pattern = /a/; return this.pattern.test(line); }",
    "f(line) { if (!this.isReady) load('a'); this.isReady = true; return line; }",
    "f(line) { this.open(); if (!this.pattern) return null; return this.pattern.test(line); } open() { this.pattern ??= /a/; }",
    "f(line) { return this.open() && line; } open() { if (this.isOpen) return true; this.isOpen = true; return true; }",
    "f(line) { if (this.sum === undefined) { this.sum = 0; for (const n of [1, 2]) this.sum += n; } return this.sum + line; }",
    "static of(path) { P.instance ??= { words: load(path) }; return P.instance; } f(line) { return P.of('a').words.includes(line); }",
  ])("is quiet about %s", (members) => expectSameAsArrays(sourceOf(members)));
});

describe("a helper that keeps what it has made of its argument", () => {
  const helper = "let words; const PATH = 'a'; const wordsOf = (path) => (words ??= load(path));";

  it.each(["wordsOf('a')", "wordsOf(PATH + '.txt')"])("is quiet in %s", (call) =>
    expectSameAsArrays(`${helper} return (line) => ${call}.includes(line);`),
  );

  it("is quiet if only another argument is a row", () =>
    expectSameAsArrays(`let words;
      function has(path, line) { if (!words) { const all = load(path); words = all; } return words.includes(line); }
      return (line) => has('a', line);`));

  it.each([
    "wordsOf(line)",
    "(cells = line, wordsOf(cells))",
    "wordsOf(Math.random())",
    "[line].map(wordsOf)",
    "[wordsOf(line), wordsOf(PATH)]",
  ])("warns in %s", (call) => expectWarning(`${helper} return (line) => ${call};`));
});

it.each([
  "let found = false; return (line) => { if (line === '2,bob') found ||= true; };",
  "let found = false; return (line) => { if (line === '2,bob') { if (!found) found = true; } };",
  "let firstError; return (line) => { try { JSON.parse(line); } catch (error) { firstError ??= error; } };",
])("warns of a result that the driver would not see in %s", async (source) => {
  await expect(vc.parallelize(LINES, 2).map(compile(source)).count()).rejects.toMatchObject(WARNED);
});

it("warns if each task would start the same file again", async () => {
  const path = join(temporaryDirectory(), "lines.txt");
  let isStarted = false;
  const saved = vc.parallelize(LINES, 2).foreach((line) => {
    if (!isStarted) {
      writeFileSync(path, "title\n");
      isStarted = true;
    }
    appendFileSync(path, `${line}\n`);
  });
  await expect(saved).rejects.toMatchObject(WARNED);
});

it("is quiet about a table that only some rows need", () =>
  expectSameAsArrays(
    "let words; return (line) => { if (!words) { if (line < '3') words = load('a'); } return line < '3' && words[0]; };",
  ));

it("is quiet about a call that is made once for its effect", () =>
  expectSameAsArrays("let ready; return (line) => { ready ??= load('a'); return line; };"));

it("warns of a minified flag", () =>
  expectWarning("let first = !0; return (line) => { let was = first; return first && (first = !1), was; };"));

it("warns of a flag in a broadcast function", async () => {
  const skip = vc.broadcast(compile(`let STATE = false; return (line) => { ${CARRIED[0]} };`));
  const rows = vc.parallelize(LINES, 2).map((line) => skip.value(line));
  await expect(rows.collect()).rejects.toMatchObject({ details: { warning: "SHARED_DATA_MODIFIED" } });
});
