/** Packages whose state on the driver differs from their state in a fresh process. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const volley = fileURLToPath(new URL("../../../packages/volley/dist/index.js", import.meta.url));

const FILES: Readonly<Record<string, string>> = {
  "node_modules/greeter/index.js": `
    let word = "hello";
    exports.greet = (name) => word + " " + name;
    exports.setWord = (next) => { word = next; };
    exports.default = exports;`,
  "node_modules/counter/index.js": `
    exports.Counter = class Counter {
      #n = 0;
      add(x) { this.#n += x; return this; }
      get n() { return this.#n; }
    };`,
  "node_modules/schema/package.json": `{ "type": "module", "main": "index.js" }`,
  "node_modules/schema/index.js": `
    import { finish } from "./finish.js";
    export class Schema {
      constructor(min) { this.min = min; finish(Schema.prototype); }
    }`,
  "node_modules/schema/finish.js": `
    export const finish = (prototype) => { prototype.check ??= function (x) { return x >= this.min; }; };`,
  "node_modules/wraps/index.js": `
    function wraps(value) { return new Wrapper(value); }
    function Wrapper(value) { this.held = value; }
    Wrapper.prototype = Object.create(wraps.prototype, { constructor: { value: Wrapper } });
    wraps.open = (value) => value instanceof Wrapper ? value.held : undefined;
    module.exports = wraps;`,
  // The files import each other, and only the entry loads them in the right order.
  "node_modules/circle/index.js": `exports.start = 2; exports.Inner = require("./inner.js"); exports.make = () => new exports.Inner.Inner();`,
  "node_modules/circle/inner.js": `
    const { start } = require("./index.js");
    exports.Inner = class Inner { plus(x) { return start + x; } };`,
  "node_modules/maker/index.js": `exports.make = (use) => function made(x) { return use(x); };`,
  "node_modules/maths/index.js": `
    const { make } = require("maker");
    exports.double = make((x) => 2 * x);
    exports.isDouble = (fn) => fn === exports.double;
    exports.compile = () => { const fn = exports.double; return () => fn; };`,
  "node_modules/tally/index.js": `
    exports.tally = () => { let sum = 0; return { add: (x) => { sum += x; }, sum: () => sum }; };`,
  // The decorator metadata is stored on the global object, as in class-validator.
  "node_modules/rules/index.js": `
    const rules = () => (globalThis.rulesOfPackage ??= new Map());
    exports.Min = (least) => (prototype, key) => void rules().set(prototype.constructor, (object) => object[key] >= least);
    exports.check = (object) => rules().get(object.constructor)?.(object);`,
  // Two builds with distinct classes, a class that is not exported, and a class whose prototype has no `constructor`.
  "node_modules/dates/package.json": `{ "exports": { "import": "./index.mjs", "require": "./index.cjs" } }`,
  "node_modules/dates/index.cjs": `exports.Day = class Day {};`,
  "node_modules/dates/index.mjs": `
    class Zone { constructor(name) { this.name = name; } }
    export class Day { constructor(n) { this.n = n; this.zone = new Zone("UTC"); } plus(n) { return new Day(this.n + n); } }
    export const isWhole = (day) => day instanceof Day && day.zone instanceof Zone;`,
  "node_modules/amount/index.js": `
    const methods = { times(n) { return new this.constructor(this.n * n); } };
    function Amount(n) { this.n = n; this.constructor = Amount; }
    Amount.prototype = methods;
    module.exports = Amount;`,
  "node_modules/slots/index.js": `
    const slots = new WeakMap();
    const fill = (instance, value) => { slots.set(instance, value); };
    exports.Slot = class Slot { constructor(value) { fill(this, value); } get value() { return slots.get(this); } };`,
  "node_modules/traced/index.js": `
    const channel = require("node:diagnostics_channel").channel("traced");
    exports.Traced = class Traced { #n = 1; get n() { return channel.hasSubscribers ? 0 : this.#n; } };`,
  // Transpiled private members, including inherited ones, and a module-private symbol.
  "node_modules/clients/index.js": `
    const [known, $kept] = [new WeakSet(), Symbol("kept")];
    class Base { constructor(options = {}) { known.add(this); this.options = options; } }
    exports.Client = class Client extends Base { ask(x) { return known.has(this) ? this.options.base + x : "a stranger"; } };
    exports.Handlers = class Handlers { constructor() { this[$kept] = [1, 2]; } count() { return this[$kept]?.length; } };`,
  // Each package is configured in a different way. `loadedBy` shows whether the executor's own copy is used.
  "node_modules/words/index.js": `
    const many = { mouse: "mice" };
    module.exports = (word) => many[word] ?? word + "s";
    module.exports.addRule = (one, all) => { many[one] = all; };`,
  "node_modules/plugged/index.js": `
    function Shape(n) { this.n = n; }
    module.exports = (n) => new Shape(n);
    module.exports.use = (plugin) => (plugin(Shape), module.exports);`,
  "node_modules/deep/package.json": `{ "type": "module", "main": "index.js" }`,
  "node_modules/deep/index.js": `
    const parts = {};
    const load = (name, part) => { parts[name] = part; };
    export function enable(name) { load(name, (x) => -x); }
    export const run = (name, x) => parts[name]?.(x);`,
  "node_modules/views/index.js": `
    class Views { constructor() { this.helpers = {}; } add(name, helper) { this.helpers[name] = helper; } render(name, x) { return this.helpers[name]?.(x); } }
    module.exports = new Views();`,
  "node_modules/zones/package.json": `{ "type": "module", "main": "index.js" }`,
  "node_modules/zones/index.js": `
    let zone = "UTC";
    export class Settings { static get zone() { return zone; } static set zone(next) { zone = next; } }
    export const zoneOf = () => zone;`,
  "node_modules/used/index.js": `
    const loadedBy = process.pid;
    exports.merge = (into, from) => Object.assign(into, from);
    exports.home = () => loadedBy;`,
  // A typical stream subclass with symbols from another file, and a package that it configures on load.
  "node_modules/logs/package.json": `{ "main": "index.js" }`,
  "node_modules/logs/symbols.js": `exports.lines = Symbol("lines");`,
  "node_modules/logs/index.js": `
    const { Stream } = require("node:stream");
    const { lines } = require("./symbols.js");
    const { Style } = require("styles");
    const debug = require("node:util").debuglog("logs");
    Style.names = { loud: "!" };
    class Log extends Stream { constructor() { super(); this[lines] = []; this.style = new Style(); this.on("line", (x) => { debug(x); this[lines].push(x); }); } }
    exports.countOf = (log) => log[lines].length;
    exports.makeLog = () => new Log();`,
  "node_modules/styles/index.js": `exports.Style = class Style { add(x) { return x + Style.names.loud; } };`,
  // The entry extends another file's export, and the import is in the middle of a line, as in compiled code.
  "node_modules/shades/package.json": `{ "type": "module", "main": "index.js" }`,
  "node_modules/shades/base.js": `export const shades = (x) => x; export const scale = (n) => (x) => shades.mix(n, x);`,
  "node_modules/shades/index.js": `import { scale, shades } from "./base.js"; shades.mix = (a, b) => a * b; export { scale };`,
  // The class is extended on load. An executor that loads the same file gets the class that the other functions refer
  // to.
  "node_modules/tints/package.json": `{ "type": "module", "main": "index.js" }`,
  "node_modules/tints/base.js": `
    export class Tint { constructor(x) { if (x.constructor === this.constructor) return x; if (typeof x !== "number") throw new Error("unknown " + x); this.x = x; } }
    export const tint = (x) => new Tint(x);`,
  "node_modules/tints/dark.js": `import { Tint } from "./base.js"; Tint.prototype.dark = function (by) { return this.x - by; };`,
  "node_modules/tints/index.js": `
    import { tint } from "./base.js"; import "./dark.js";
    export const ramp = (...all) => { const tints = all.map(tint); return (at) => tint(tints[at]); };`,
  // An instance that is configured indirectly, through its other methods.
  "node_modules/options/index.js": `
    class Options { constructor() { this.stores = {}; } defaults(all) { return this.add("defaults", all); } add(name, all) { this.stores[name] = all; return this; }
      get(key) { return this.stores.defaults?.[key]; } }
    module.exports = new Options();`,
  // It cleans up after itself.
  "node_modules/keeper/index.js": `
    module.exports = class Keeper { constructor() { this.held = new Map(); this.timer = setInterval(() => this.held.clear(), 1e6).unref(); }
      close() { clearInterval(this.timer); return this.held.get("a"); } };`,
  "node_modules/web/index.js": `
    class Request { constructor(socket, query) { this.socket = socket; this.all = query; } get query() { return this.all; } }
    exports.request = (query) => new Request(new (require("node:net").Socket)(), query);`,
  "shade.mjs": `const by = 3; import { scale } from "shades"; export const shade = scale(by);`,
  "words.mjs": `export { default as words } from "words";`,
  "forms.mjs": `
    import { words } from "./words.mjs";
    import plugged from "plugged";
    import { enable, run } from "deep";
    import views from "views";
    import { Settings, zoneOf } from "zones";
    import used from "used";
    const teach = (rules, one, all) => rules.addRule(one, all);
    for (const [one, all] of [["ox", "oxen"]]) teach(words, one, all);
    const withArea = plugged.use((Shape) => { Shape.prototype.area = function () { return this.n ** 2; }; });
    function start(names) { for (const name of names) enable(name); }
    start(["minus"]);
    class Page { constructor(engine) { engine.add("loud", (x) => x + "!"); this.engine = engine; } }
    const page = new Page(views);
    ((settings, zone) => { settings.zone = zone; })(Settings, "CET");
    used.merge({ a: 1 }, { b: 2 });
    export const forms = (x) => [words("ox"), withArea(x).area(), run("minus", x), page.engine.render("loud", x), zoneOf()];
    export const isHere = (pid) => used.home() === pid;`,
  "set-up.mjs": `import greeter from "greeter"; greeter.setWord("hi");`,
  "main.mjs": `
    import "./set-up.mjs";
    import { isDeepStrictEqual } from "node:util";
    import { greet } from "greeter";
    import { Counter } from "counter";
    import { Schema } from "schema";
    import { make } from "circle";
    import wraps from "wraps";
    import { compile, isDouble } from "maths";
    import { tally } from "tally";
    import { check, Min } from "rules";
    import { Day, isWhole } from "dates";
    import Amount from "amount";
    import { Slot } from "slots";
    import { Traced } from "traced";
    import { Client, Handlers } from "clients";
    import { countOf, makeLog } from "logs";
    import { shade } from "./shade.mjs";
    import { ramp } from "tints";
    import options from "options";
    import Keeper from "keeper";
    import { request } from "web";
    import { z } from "zod";
    import { forms, isHere } from "./forms.mjs";
    import { VolleyContext } from ${JSON.stringify(volley)};
    const least = 2;
    const Link = z.object({
      name: z.string().min(least).refine((name) => name.length > least, "short").describe("who"),
      get next() { return Link.optional(); },
    });
    const parse = (x) => {
      const { error } = Link.safeParse({ name: "a".repeat(x), next: { name: "abc" } });
      return [error?.issues.map(({ message }) => message), Link.shape.name.description];
    };
    class Person { constructor(age) { this.age = age; } }
    const __decorate = (decorators, target, key) => { for (const decorate of decorators) decorate(target, key); };
    __decorate([Min(2)], Person.prototype, "age");
    const log = makeLog();
    const tints = ramp(5, 6, 7);
    options.defaults({ depth: 4 });
    const [keeper, asked] = [new Keeper(), request({ k: 3 })];
    keeper.held.set("a", 1);
    const [counter, schema, inner, wrapped] = [new Counter().add(5), new Schema(2), make(), wraps(8)];
    const [client, handlers] = [new Client({ base: 20 }), new Handlers()];
    const [compiled, { add, sum }] = [compile(), tally()];
    const sums = [];
    const [day, amount, slot, traced] = [new Day(1), new Amount(2), new Slot(3), new Traced()];
    const vc = await VolleyContext.create({ master: "local[1]" });
    const rows = vc.parallelize([1, 2], 1);
    const days = await rows.map((x) => day.plus(x)).collect();
    const amounts = await rows.map((x) => amount.times(x)).collect();
    const refused = await rows.map((x) => new Slot(x)).collect().catch((error) => error.message);
    for (const x of [1, 10, 100]) {
      add(x);
      sums.push(await rows.map((y) => sum() + y).collect());
    }
    const answers = [
      await rows.map((x) => greet(x)).collect(),
      await rows.map((x) => counter.n + x).collect(),
      await rows.map((x) => schema.check(x)).collect(),
      await rows.map((x) => inner.plus(x)).collect(),
      await rows.map((x) => wraps.open(wrapped) + x).collect(),
      await rows.map(() => isDouble(compiled())).collect(),
      ...sums,
      await rows.map((x) => check(new Person(x))).collect(),
      [days.every(isWhole), days.map(({ n }) => n)],
      await vc.parallelize(days, 1).map((one) => isWhole(one) && isWhole(day) && one instanceof Day).collect(),
      [amounts.every((one) => one instanceof Amount && one.constructor === Amount), amounts.map(({ n }) => n)],
      await vc.parallelize(amounts, 1).map((one) => one instanceof Amount && one.times(10).n).collect(),
      await rows.map((x) => slot.value + traced.n + x).collect(),
      await rows.map((x) => client.ask(x) + handlers.count()).collect(),
      isDeepStrictEqual(await vc.range(1, 4).map(parse).collect(), [1, 2, 3].map(parse)),
      (await rows.map(forms).collect())[1],
      [isHere(process.pid), ...(await vc.parallelize([process.pid], 1).map(isHere).collect())],
      await rows.map((x) => (log.emit("line", x), log.style.add(x) + countOf(log))).collect(),
      await rows.map((x) => shade(x)).collect(),
      await rows.map((x) => tints(x).dark(x) + options.get("depth") + keeper.close()).collect(),
      await rows.map((x) => x * asked.query.k).collect(),
      refused.includes("the class Slot, which stores its state outside its properties"),
    ];
    await vc.stop();
    console.log(JSON.stringify(answers));`,
};

/** Writes the files and runs their main.mjs. */
function runMain(files: Readonly<Record<string, string>>, flags: readonly string[] = []) {
  const directory = mkdtempSync(join(tmpdir(), "volley-packages-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  symlinkSync(dirname(createRequire(import.meta.url).resolve("zod/package.json")), join(directory, "node_modules/zod"));
  const { NODE_OPTIONS: _options, VITEST: _vitest, ...env } = process.env;
  const ran = spawnSync(process.execPath, [...flags, join(directory, "main.mjs")], { encoding: "utf8", env });
  rmSync(directory, { recursive: true });
  return ran;
}

// tsx gives `require` other copies of ES modules than `import`.
it.each([
  ["Node", []],
  ["tsx", ["--import", import.meta.resolve("tsx")]],
])(
  "executors see package state that the program configured or that packages initialize lazily, under %s",
  (_name, flags) => {
    const { stderr, stdout } = runMain(FILES, flags);
    expect(stderr).toBe("");
    expect(JSON.parse(stdout)).toEqual([
      ["hi 1", "hi 2"],
      [6, 7],
      [false, true],
      [3, 4],
      [9, 10],
      [true, true],
      [2, 3],
      [12, 13],
      [112, 113],
      [false, true],
      [true, [2, 3]],
      [true, true],
      [true, [2, 4]],
      [20, 40],
      [5, 6],
      [23, 24],
      true,
      ["oxen", 4, -2, "2!", "CET"],
      [true, false],
      ["1!1", "2!2"],
      [3, 6],
      [10, 10],
      [3, 6],
      true,
    ]);
  },
  60_000,
);

// A package that holds a promise cannot be serialized by value.
const HELD = `
  const ready = Promise.resolve();
  let [word, calls] = ["hello", 0];
  exports.models = {};
  exports.setWord = (next) => { word = next; return ready; };
  exports.greet = (name) => { calls++; return (ready && word) + " " + name; };
  exports.define = (name) => { const made = class { run(x) { return ready && x; } }; exports.models[name] = made; return made; };`;

it.each([
  ["only calls it", `const f = (x) => greet(x);`, ["hello 1"], /^$/],
  [
    "sets it up",
    `setWord("hi"); const f = (x) => greet(x);`,
    expect.stringMatching(
      /^`setWord\("hi"\)` at .*main\.mjs:3 configures held only on the driver.*vc\.setup.*unconfiguredPackages/,
    ),
    /^$/,
  ],
  [
    "has it make a class",
    `const Made = define("Made"); const f = (x) => new Made().run(x);`,
    "a function uses `models.Made` of the package held, which the program added at run time and which does not exist on executors. Create it inside the function, or at the top level of a module that the function imports",
    /^$/,
  ],
])(
  "executors load their own copy of a package with unserializable state when the program %s",
  (_name, program, answer, warning) => {
    const main = `
    import { define, greet, setWord } from "held"; import { VolleyContext } from ${JSON.stringify(volley)};
    ${program}
    const vc = await VolleyContext.create({ master: "local[1]" });
    const answer = await vc.parallelize([1], 1).map((x) => f(x)).collect().catch((error) => error.message.split("\\n")[0]);
    await vc.stop();
    console.log(JSON.stringify(answer));`;
    const { stderr, stdout } = runMain({ "node_modules/held/index.js": HELD, "main.mjs": main });
    expect(JSON.parse(stdout)).toEqual(answer);
    expect(stderr).toMatch(warning);
  },
);

it("a slow copy of a package names the statement that has caused it, and both remedies", () => {
  const wide = `let word; exports.setWord = (next) => { word = next; };
    exports.all = Array.from({ length: 120 }, (_, n) => () => word + n);`;
  const main = `
    import { all, setWord } from "wide"; import { VolleyContext } from ${JSON.stringify(volley)};
    setWord("hi");
    const vc = await VolleyContext.create({ master: "local[1]" });
    let time = performance.now();
    performance.now = () => (time += 4000);
    const job = vc.parallelize([1], 1).map((n) => all[n]()).collect();
    delete performance.now;
    console.log(JSON.stringify(await job));
    await vc.stop();`;
  const { stderr, stdout } = runMain({ "node_modules/wide/index.js": wide, "main.mjs": main });
  expect(JSON.parse(stdout)).toEqual(["hi1"]);
  expect(stderr).toMatch(/`setWord\("hi"\)` at .*main\.mjs:3 .*vc\.setup.*"wide" to the option unconfiguredPackages/);
});

// A package compiled to CommonJS: a store in its own file, getter exports, and a decorator that calls another package.
const TYPED: Readonly<Record<string, string>> = {
  "node_modules/typed/package.json": `{ "main": "index.js", "dependencies": { "notes": "1" } }`,
  "node_modules/typed/index.js": `
    const type_1 = require("./type.js");
    Object.defineProperty(exports, "Type", { enumerable: true, get: function () { return type_1.Type; } });
    Object.defineProperty(exports, "typeOf", { enumerable: true, get: function () { return type_1.typeOf; } });`,
  "node_modules/typed/type.js": `
    const notes_1 = require("notes");
    exports.Type = (type) => function (prototype, key) { notes_1.notes.add(prototype.constructor, key, type); };
    exports.typeOf = (made, key) => notes_1.notes.of(made, key);`,
  "node_modules/notes/package.json": `{ "main": "index.js", "dependencies": { "store": "1" } }`,
  "node_modules/notes/index.js": `
    const { Store } = require("store");
    class Notes { constructor() { this.all = new Store(); } add(made, key, type) { this.all.put(made, key, type); } of(made, key) { return this.all.get(made)?.[key]; } }
    exports.notes = new Notes();`,
  "node_modules/store/index.js": `
    const held = new Map();
    exports.Store = class { put(made, key, type) { held.set(made, { ...held.get(made), [key]: type }); } get(made) { return held.get(made); } };`,
};

it.each([
  ["directly", `Type("int")(Row.prototype, "n");`],
  ["through a variable", `const int = Type("int"); int(Row.prototype, "n");`],
  [
    "through a function",
    `const apply = (made, all) => { for (const key in all) all[key](made.prototype, key); }; apply(Row, { n: Type("int") });`,
  ],
])("metadata from decorators that plain JavaScript calls %s is available on executors", (_name, program) => {
  const main = `
    import { Type, typeOf } from "typed"; import { VolleyContext } from ${JSON.stringify(volley)};
    class Row {}
    ${program}
    const vc = await VolleyContext.create({ master: "local[1]" });
    const answer = await vc.parallelize(["n", "m"], 1).map((key) => typeOf(Row, key) ?? "none").collect();
    await vc.stop();
    console.log(JSON.stringify(answer));`;
  const { stderr, stdout } = runMain({ ...TYPED, "main.mjs": main });
  expect(stderr).toBe("");
  expect(JSON.parse(stdout)).toEqual(["int", "none"]);
});
