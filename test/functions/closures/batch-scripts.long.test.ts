/** Batch scripts that pass the objects of popular packages between operators give the answer of a plain loop. */

import { beforeAll, describe, expect, it } from "vitest";
import { INSTALL_TIMEOUT_MS, installNpm } from "../../kit/install.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { runWithPackages } from "./popular-packages.ts";

const VERSIONS = `
  @babel/generator@7.29.21 @babel/parser@7.29.21 @babel/traverse@7.29.20 @babel/types@7.29.20 autoprefixer@10.7.1
  cheerio@1.0.0 decimal.js@10.6.0 gray-matter@4.0.3 highlight.js@11.13.0 jimp@0.22.12 markdown-it@15.2.2 moment@2.31.0
  postcss@8.5.35`;

/** The time of a slow row. It is long enough for idle slots to start and load their packages before the job ends. */
const SLOW_ROW_MS = 400;

interface Script {
  readonly slotCount: number;
  readonly lineCount: number;
  /** Imports and functions. A function calls `slowRow()` where real input would take long. */
  readonly declarations: string;
  /** An expression for the resulting RDD. The RDD `lines` reads a text file of consecutive numbers. */
  readonly job: string;
  /** Statements that fill the array `expected` from the array `lines`. */
  readonly loop: string;
}

interface Outcome {
  readonly actual: unknown[];
  readonly expected: unknown[];
  readonly warnings: string[];
  readonly partitionCount: number;
  /** The thread of each call of `slowRow` in a task. */
  readonly threadIds: string[];
}

let modules: string;

beforeAll(() => {
  modules = installNpm("npm-batch-scripts", ...VERSIONS.trim().split(/\s+/));
}, INSTALL_TIMEOUT_MS);

/** Runs the job and the loop as two programs, as a user would have them. */
async function run({ slotCount, lineCount, declarations, job, loop }: Script): Promise<Outcome> {
  const start = String.raw`
    import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
    import { threadId } from "node:worker_threads";
    import { TaskContext, VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    ${declarations}
    function slowRow() {
      if (TaskContext.get() === undefined) return;
      appendFileSync("threads.txt", threadId + "\n");
      // This blocks the thread as a computation would, but needs no free core.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${SLOW_ROW_MS});
    }
    const lines = Array.from({ length: ${lineCount} }, (_, index) => String(index));`;
  const main = String.raw`${start}
    writeFileSync("input.txt", lines.join("\n"));
    const vc = await VolleyContext.create({ master: "local[${slotCount}]" });
    const warnings = [];
    function onEvent(event) {
      // COSTLY_CAPTURE depends on the speed of the machine.
      if (event.kind === "log" && event.level === "warn" && event.code !== "COSTLY_CAPTURE") warnings.push(event.code);
    }
    vc.addListener({ onEvent });
    const input = vc.textFile("input.txt");
    const buildJob = (lines) => ${job};
    const actual = await buildJob(input).collect();
    const partitionCount = await input.glom().count();
    await vc.stop();
    const threadIds = readFileSync("threads.txt", "utf8").split("\n").filter(Boolean);
    console.log(JSON.stringify({ actual, warnings, partitionCount, threadIds }));`;
  const plain = `${start} const expected = []; ${loop} console.log(JSON.stringify(expected));`;
  const outcome = (await runWithPackages({ "main.mjs": main, "threads.txt": "" }, modules)) as Omit<
    Outcome,
    "expected"
  >;
  return { ...outcome, expected: (await runWithPackages({ "main.mjs": plain }, modules)) as unknown[] };
}

const SCRIPTS: Readonly<Record<string, Script>> = {
  "renders posts with markdown-it": {
    slotCount: 2,
    lineCount: 20,
    // After a link definition, markdown-it compares a rule of the instance with a private function of its module.
    declarations: String.raw`
      import matter from "gray-matter";
      import hljs from "highlight.js";
      import MarkdownIt from "markdown-it";
      const md = new MarkdownIt({ html: true, highlight: (code, language) => hljs.highlight(code, { language }).value });
      const body = '\n\n[home]: /index\n<img src="logo.png">\n\n~~~js\nlet answer = 42;\n~~~\n';
      const read = async (id) => matter("---\ndraft: " + (id % 5 === 0) + "\n---\n# Post " + id + body);
      const isPublic = (post) => !post.data.draft;
      const parse = (post) => md.parse(post.content, {});
      function markTitle(tokens) {
        tokens[0].attrSet("class", "title");
        return tokens;
      }
      const render = (tokens) => md.renderer.render(tokens, md.options, {});`,
    job: "lines.mapAsync(read).filter(isPublic).map(parse).map(markTitle).map(render).sortBy((html) => html)",
    loop: `
      for (const line of lines) {
        const post = await read(line);
        if (isPublic(post)) expected.push(render(markTitle(parse(post))));
      }
      expected.sort();`,
  },
  "indexes pages with cheerio": {
    slotCount: 16,
    lineCount: 48,
    declarations: `
      import { load } from "cheerio";
      function parse(id) {
        slowRow();
        return load("<h1>Manual</h1><h2 id=use>Use</h2><p>Press " + id + "</p><h2 id=care>Care</h2><p>Oil " + id);
      }
      const headings = ($) => $(":header").toArray().map((element) => $(element));
      const hasId = (heading) => heading.is("[id]");
      const toEntry = (heading) => heading.attr("id") + ": " + heading.nextUntil(":header").text();`,
    job: "lines.map(parse).flatMap(headings).filter(hasId).map(toEntry).sortBy((entry) => entry)",
    loop: `
      for (const line of lines) expected.push(...headings(parse(line)).filter(hasId).map(toEntry));
      expected.sort();`,
  },
  "rewrites string literals with Babel": {
    slotCount: 2,
    lineCount: 20,
    declarations: `
      import generator from "@babel/generator";
      import { parse } from "@babel/parser";
      import traverse from "@babel/traverse";
      import * as types from "@babel/types";
      const read = async (id) => parse(id % 4 === 0 ? "exit(1);" : "alert('Message " + id + "');");
      function findStrings(tree) {
        const paths = [];
        traverse.default(tree, { StringLiteral(path) { paths.push(path); } });
        return { tree, paths };
      }
      const hasStrings = ({ paths }) => paths.length > 0;
      function rewrite({ tree, paths }) {
        for (const path of paths) path.replaceWith(types.callExpression(types.identifier("translate"), [path.node]));
        return tree;
      }
      const print = (tree) => generator.default(tree).code;`,
    job: "lines.mapAsync(read).map(findStrings).filter(hasStrings).map(rewrite).map(print)",
    loop: `
      for (const line of lines) {
        const file = findStrings(await read(line));
        if (hasStrings(file)) expected.push(print(rewrite(file)));
      }`,
  },
  "adds vendor prefixes with PostCSS": {
    slotCount: 16,
    lineCount: 48,
    declarations: `
      import autoprefixer from "autoprefixer";
      import postcss from "postcss";
      const parse = (id) => postcss.parse(".item" + id + " { user-select: none }");
      async function addPrefixes(root) {
        slowRow();
        return postcss([autoprefixer({ overrideBrowserslist: ["safari 12"] })]).process(root, { from: undefined });
      }`,
    job: "lines.map(parse).mapAsync(addPrefixes).map((result) => result.css).sortBy((css) => css)",
    loop: `
      for (const line of lines) expected.push((await addPrefixes(parse(line))).css);
      expected.sort();`,
  },
  "makes thumbnails with Jimp": {
    slotCount: 16,
    lineCount: 48,
    declarations: `
      import Jimp from "jimp";
      const read = (id) => Jimp.create(48, 32, id * 0x05030100 + 0xff);
      const variants = (image) => [8, 16].map((width) => ({ width, image: image.clone() }));
      const resize = ({ width, image }) => image.cover(width, width);
      function encode(image) {
        if (image.getWidth() === 16) slowRow();
        return image.getBase64Async(Jimp.MIME_PNG);
      }`,
    job: "lines.mapAsync(read).flatMap(variants).map(resize).mapAsync(encode)",
    loop: `
      for (const line of lines) {
        for (const variant of variants(await read(line))) expected.push(await encode(resize(variant)));
      }`,
  },
  "totals payments with moment and decimal.js": {
    slotCount: 2,
    lineCount: 5000,
    declarations: `
      import Decimal from "decimal.js";
      import moment from "moment";
      const parse = (id) => ({ date: moment.utc([2024, id % 12, 1 + (id % 31)]), amount: new Decimal(id).div(100) });
      const isValid = ({ date }) => date.isValid();
      const byMonth = ({ date, amount }) => [date.format("YYYY-MM"), amount];`,
    job: "lines.map(parse).filter(isValid).map(byMonth).reduceByKey((a, b) => a.plus(b)).sortByKey()",
    loop: `
      const monthToTotal = new Map();
      for (const [month, amount] of lines.map(parse).filter(isValid).map(byMonth)) {
        monthToTotal.set(month, amount.plus(monthToTotal.get(month) ?? 0));
      }
      expected.push(...monthToTotal);
      expected.sort();`,
  },
  "parses each style sheet once when the first ones are missing": {
    slotCount: 4,
    lineCount: 48,
    // The first outputs of each partition can pass between threads, and the later ones cannot.
    declarations: `
      import postcss from "postcss";
      function parse(id) {
        slowRow();
        return id % 26 < 6 ? null : postcss.parse("a { order: " + id + " }");
      }`,
    job: "lines.map(parse).mapAsync(async (root) => String(root))",
    loop: "for (const line of lines) expected.push(String(parse(line)));",
  },
};

async function expectSameAsLoop(script: Script): Promise<Outcome> {
  const outcome = await run(script);
  const { actual, expected, warnings, threadIds } = outcome;
  expect(expected).not.toEqual([]);
  expect(actual).toEqual(expected);
  expect(warnings).toEqual([]);
  expect(threadIds).toHaveLength(script.declarations.includes("slowRow()") ? script.lineCount : 0);
  return outcome;
}

describe("a batch script", { timeout: 180_000 }, () => {
  it.each(Object.entries(SCRIPTS))("%s", async (_name, script) => {
    const { partitionCount, threadIds } = await expectSameAsLoop(script);
    if (threadIds.length > 0) expect(new Set(threadIds).size).toBeGreaterThan(partitionCount);
  });
});
