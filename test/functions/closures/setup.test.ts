/** Configuration outside `vc.setup` reaches the executors or is an error, and `vc.setup` always brings it there. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { onEveryMaster } from "../../kit/masters.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { expectRefusal, warningsOf } from "../../kit/warnings.ts";

async function expectModified(action: Promise<unknown>): Promise<void> {
  await expectRefusal("SHARED_DATA_MODIFIED", action, "Copy the data before you change it");
  await expect(action).rejects.toThrow(/modifies data in the result of setup at .*setup.test.ts:\d+/);
}

const PLAIN = `let word = "fresh"; exports.setWord = (next) => { word = next; }; exports.read = () => word;`;
/** The promise keeps the package from being copied. */
const HELD = `${PLAIN} const ready = Promise.resolve(); exports.read = () => ready && word;`;
/** The analysis of `choose` finds no write. */
const OBSCURE = `${PLAIN} const table = [exports.setWord]; exports.choose = (next) => table.at(0)(next);`;
const GLOBAL = `const key = Symbol.for("word"); exports.setWord = (next) => { globalThis[key] = next; };
  exports.read = () => globalThis[key] ?? "fresh";`;
/** `visit` writes only through another function. */
const DEEP = `${PLAIN} exports.visit = (next, options) => { exports.setWord(next, options); };`;
/** An instance holds private values, which its class compares by identity. `current` is compared too, but is no constant. */
const SENTINELS = `const NONE = {}; const ANY = Symbol(); let current; function rule() {}
  exports.Parser = class Parser {
    rules = [{ rule }]; last = NONE; kind = ANY; own = (current = {});
    read() { return [this.rules[0].rule === rule, this.last === NONE, this.kind === ANY, this.own !== undefined]; }
    isCurrent() { return this.own === current; }
  };`;
/** Plain data holds symbols of a table, a private table and a private variable. `late` is made on first use. */
const symbols = (exported: string) => `const KEY = Symbol("key"); const inner = { any: Symbol() }; let late;
  ${exported} {
    flags,
    make: () => { if (!late) late = Symbol("late"); return { [KEY]: 1, kinds: [flags.deep, inner.any, late] }; },
    read: ({ [KEY]: one, kinds }) => [one, kinds.indexOf(flags.deep), kinds.indexOf(inner.any), typeof kinds[2]],
  };`;
const settings = (name: string) => ({
  [`node_modules/${name}-settings/package.json`]: JSON.stringify({ dependencies: { [name]: "1" } }),
  [`node_modules/${name}-settings/index.js`]: `require("./word.js"); exports.owner = "us";`,
  [`node_modules/${name}-settings/word.js`]: `const lib = require("${name}"); lib.setWord("set");`,
});
const refused = (quote: string) =>
  expect.stringMatching(new RegExp(`^\`${quote}.* at .*:\\d+ configures .*vc\\.setup`));

/** The package, what the program does with it as `lib`, and what `lib.read()` or `read` then returns in a task. */
const PROGRAMS: Record<string, [source: string, statements: string, expected: unknown, read?: string]> = {
  obscure: [OBSCURE, `lib.choose("set");`, "set"],
  global: [GLOBAL, `lib.setWord("set");`, refused("lib.setWord")],
  alias: [HELD, `const start = (mine: typeof lib) => mine.setWord("set"); start(lib);`, refused("mine.setWord")],
  excused: [HELD, `lib.setWord("set");`, "fresh"],
  company: [PLAIN, `import { owner } from "company-settings"; String(owner);`, "set"],
  firm: [HELD, `import { owner } from "firm-settings"; String(owner);`, refused("lib.setWord")],
  later: [HELD, `export const job = (rows) => rows.foreach(() => { lib.setWord("set"); });`, "fresh"],
  wrapped: [HELD, `export const prepare = (vc) => vc.setup(() => { lib.setWord("set"); });`, "set"],
  imported: [HELD, `export const prepare = (vc) => vc.setup(() => import("./clients.mjs"));`, "set"],
  twice: [
    HELD,
    `const word = "set"; lib.setWord(word); export const prepare = (vc) => vc.setup(() => { lib.setWord(word); });`,
    "set",
  ],
  files: [`${HELD} exports.ensureDirSync = () => {};`, `lib.ensureDirSync("out");`, "fresh"],
  loops: [`${HELD} exports.forIn = exports.map = () => {};`, `lib.forIn({}, String); lib.map([], String);`, "fresh"],
  plugin: [
    `${HELD} module.exports = Object.assign((client) => { client.retries = 1; }, exports);`,
    `import maker from "maker"; const client = maker.create(); lib(client);`,
    "fresh",
  ],
  mapped: [DEEP, `export const words = ["set"].map((word) => { lib.visit(word, {}); return word; });`, "set"],
  // Tasks call the same function, but not in the statement that configures the package.
  both: [
    DEEP,
    `export const words = ["set"].map((word) => { lib.visit(word, {}); return word; });
     const edit = (tree) => { const before = lib.read(); lib.visit(tree, {}); return before; };`,
    "set",
    "edit({})",
  ],
  // A copy of the package would have the driver's thread.
  visited: [
    `${DEEP} const { isMainThread: loadedOnDriver } = { ...require("node:worker_threads") }; exports.read = () => loadedOnDriver;`,
    `const edit = (tree) => { lib.visit(tree, {}); return lib.read(); }; export const job = (rows) => rows.map(edit);`,
    false,
    "edit({})",
  ],
  // Node gives a default import all exports of a CommonJS module, even if it was compiled from an ES module.
  compiled: [`exports.__esModule = true; exports.default = () => "inner";`, "", "inner", "lib.default()"],
  sentinels: [SENTINELS, "const parser = new lib.Parser();", [true, true, true, true], "parser.read()"],
  members: [
    `const util = { EMPTY: {} }; exports.List = class List { head = util.EMPTY; isEmpty() { return this.head === util.EMPTY; } };`,
    "const list = new lib.List();",
    true,
    "list.isEmpty()",
  ],
  minified: [
    `var n = {}; exports.twice = function (n) { return n *= 2; };
     exports.List = class { head = n; isEmpty() { return this.head === n; } };`,
    "const list = new lib.List();",
    true,
    "list.isEmpty()",
  ],
  enums: [
    `exports.Day = class Day { static MONDAY = new Day(); static SUNDAY = new Day(); };
     exports.today = () => exports.Day.SUNDAY;`,
    "const days = [lib.Day.MONDAY, lib.Day.SUNDAY]; Object.assign(days.at(-1), { label: 'Su', hours: [9] });",
    [1, { label: "Su", hours: [9] }],
    "[days.indexOf(lib.today()), { ...days[1] }]",
  ],
  symbols: [
    `const { flags } = require("./flags.js"); ${symbols("module.exports =")}`,
    "const rule = lib.make();",
    [1, 0, 1, "symbol"],
    "lib.read(rule)",
  ],
  modern: [
    `import * as flags from "./flags.js"; ${symbols("export default")}`,
    "const rule = lib.make();",
    [1, 0, 1, "symbol"],
    "lib.read(rule)",
  ],
  // These come last, because lost configuration of a package that vc.setup uses fails every later action.
  member: [
    HELD,
    `const ids = { A: "a", B: "b" }; lib.setWord(ids.A); export const prepare = (vc) => vc.setup(() => { lib.setWord(ids.B); });`,
    refused(`lib.setWord\\(ids.A\\)`),
  ],
  value: [
    HELD,
    `lib.setWord({ size: 5 }); export const prepare = (vc) => vc.setup(() => { lib.setWord({ size: 50 }); });`,
    refused(`lib.setWord\\({ size: 5 }\\)`),
  ],
  partly: [
    HELD,
    `lib.setWord("a"); export const prepare = (vc) => vc.setup(() => { lib.setWord("b"); });`,
    refused(`lib.setWord\\("a"\\)`),
  ],
};

it("copies, refuses or repeats the configuration of packages", { timeout: 120_000 }, () => {
  const names = Object.keys(PROGRAMS);
  const files: Record<string, string> = {
    ...settings("company"),
    ...settings("firm"),
    "node_modules/maker/index.js": "exports.create = () => ({});",
    "node_modules/symbols/flags.js": `exports.flags = { deep: Symbol("deep") };`,
    "node_modules/modern/flags.js": `export const deep = Symbol("deep");`,
    "node_modules/modern/package.json": JSON.stringify({ type: "module", main: "index.js" }),
    "clients.mjs": `import lib from "imported"; lib.setWord("set");`,
    "main.mjs": `
      import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
      ${names.map((name) => `import * as ${name} from "./${name}.mts";`).join("\n")}
      const vc = await VolleyContext.create({ master: "local[1]", unconfiguredPackages: ["excused"] });
      const results = [];
      for (const { prepare, read } of [${names}]) {
        await prepare?.(vc);
        results.push(await vc.range(1).map(read).first().catch((error) => error.message));
      }
      await vc.stop();
      console.log(JSON.stringify(results));`,
  };
  for (const [name, [source, statements, , read = "lib.read()"]] of Object.entries(PROGRAMS)) {
    files[`node_modules/${name}/index.js`] = source;
    files[`${name}.mts`] =
      `import lib from "${name}";\n${statements}\nexport const read = () => ${read};\nexport const all = (rows) => rows.map(read);`;
  }
  const cwd = temporaryDirectory();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const { NODE_OPTIONS: _options, VITEST: _vitest, ...env } = process.env;
  const args = ["--import", import.meta.resolve("tsx"), "main.mjs"];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: "utf8", env });
  expect(stderr).toBe("");
  expect(JSON.parse(stdout)).toEqual(Object.values(PROGRAMS).map(([, , expected]) => expected));
});

onEveryMaster("vc.setup", (context) => {
  it("does not take the calls of a test for the configuration of Vitest", async () => {
    const check = (x: number) => (typeof expect === "function" ? x : 0);
    expect.assertions(1);
    expect(await context().parallelize([1]).map(check).first()).toBe(1);
  });

  it("fails when a task modifies an entry of a table, and not when a client or a cache changes", async () => {
    const warnings = warningsOf(context());
    const { airports, cache, names, client, agent } = await context().setup(() => ({
      airports: new Map([["SFO", { city: "San Francisco", tags: [] as string[] }]]),
      cache: new Map<number, number>(),
      names: {} as Record<number, string>,
      client: { calls: 0, get: String },
      agent: new (class Agent {
        requests = 0;
      })(),
    }));
    const flights = context().range(0, 4, 1, 2);
    await flights.foreach((id) => {
      cache.set(id, agent.requests++);
      names[id] = client.get(client.calls++) + airports.get("SFO")?.city;
    });
    expect(warnings).toEqual([]);
    const late = flights.map((id) => ({ id, from: airports.get("SFO") })).map(({ from }) => from?.tags.push("late"));
    await expectModified(late.collect());
  });

  it("fails when a task adds a field to an entry of a table", async () => {
    const products = await context().setup(() => ({ tea: { price: 3 }, currency: () => "EUR" }));
    const sold = context()
      .parallelize(["Ada", "Bo"], 1)
      .map((buyer) => Object.assign(products.tea, { buyer }));
    await expectModified(sold.collect());
  });

  it("fails when a task modifies a table that the functions beside it only read, and not when they count", async () => {
    const warnings = warningsOf(context());
    const shop = await context().setup(() => {
      const stock = { tea: 3 };
      const stats = { calls: 0 };
      function hasTea(): boolean {
        stats.calls++;
        return stock.tea > 0;
      }
      return { stock, stats, hasTea };
    });
    const orders = context().range(0, 4, 1, 2);
    await orders.filter(() => shop.hasTea()).count();
    expect(warnings).toEqual([]);
    await expectModified(orders.filter(() => shop.hasTea() && shop.stock.tea-- > 0).count());
  });

  it("fails when a task replaces a value in a Map or in a large object", async () => {
    const stock = await context().setup(() => new Map([["tea", 5]]));
    const prices = await context().setup(() => Object.fromEntries(Array.from({ length: 20_000 }, (_, id) => [id, 5])));
    const ids = context().range(0, 1, 1, 1);
    await expectModified(ids.foreach(() => stock.set("tea", 4)));
    await expectModified(ids.foreach((id) => (prices[id] = 6)));
  });

  it("fails for a Set of seen keys, and for one entry deep in a large table", async () => {
    const seen = await context().setup(() => new Set<number>());
    const table = await context().setup(() => Array.from({ length: 20_000 }, () => ({ flights: 0 })));
    const ids = context().range(0, 1, 1, 1);
    await expectModified(ids.foreach((id) => seen.add(id)));
    await expectModified(ids.foreach(() => table[12_345]!.flights++));
  });

  it("disposes of its result on the driver and in each slot", async () => {
    const path = join(temporaryDirectory(), "disposed");
    await context().setup(
      () => ({ text: "x" }),
      ({ text }) => writeFileSync(path, text, { flag: "a" }),
    );
    await context().range(0, 1, 1, 1).count();
    await context().stop();
    expect(readFileSync(path, "utf8")).toBe("xx");
  });
});
