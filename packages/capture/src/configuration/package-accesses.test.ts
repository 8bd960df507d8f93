import { expect, it } from "vitest";
import { type PackageAccess, packageAccesses, SourceSet } from "./package-accesses.js";

/** `others` maps the names of further files to their sources. */
function accessesOf(source: string, others: Record<string, string> = {}): PackageAccess[] {
  const files = Object.entries({ "main.ts": source, ...others }).map(([name, text]) => ({
    path: `/app/${name}`,
    source: text,
  }));
  return packageAccesses(new SourceSet((specifier) => !specifier.startsWith(".")).indexesOf(files));
}

const MARKS = { write: "=", argument: " passed", import: " imported", decorator: " decorates", escape: " escapes" };

/** `=` marks a write into the member, and `;` marks a call whose result is dropped. */
function touched(source: string, others?: Record<string, string>): string[] {
  return accessesOf(source, others).map(({ specifier, path, kind, result }) => {
    const call = result === "dropped" || result === "awaited" ? ";" : "";
    return [specifier, ...path].join(".") + (kind === "call" ? call : MARKS[kind]);
  });
}

it.each([
  [`import d from "dayjs"; import utc from "utc"; d.extend(utc);`, ["dayjs.extend;", "utc passed"]],
  [`import { Settings } from "luxon";\nSettings.defaultZone = "utc";`, ["luxon.Settings="]],
  [`import { Settings } from "luxon"; Object.assign(Settings, zone);`, ["luxon.Settings="]],
  [`import { Settings } from "luxon"; ({ zone: Settings.zone } = options);`, ["luxon.Settings="]],
  [`import a from "a"; [a.one] = list; delete a.b.c; a.d.count++;`, ["a=", "a.b=", "a.d="]],
  [`const i_1 = require("immer");\nfunction main() { (0, i_1.enableMapSet)(); }\nmain();`, ["immer.enableMapSet;"]],
  [`import i from "i18next";\nawait i.init({ lng: "de" });`, ["i18next.init;"]],
  [`import i from "i18next";\nconst t = await i.init({ lng: "de" });`, ["i18next.init"]],
  [`import b from "b";\nclass Views { constructor() {\n b.registerHelper("a", String);\n} }`, ["b.registerHelper;"]],
  [`var a=require("numeral");!function(){a.locale("de")}();`, ["numeral.locale;"]],
  [`import a from "a"; a.defaults.headers[names[0]].type = 1; f(a.all[0] === 1);`, ["a.defaults.headers.*="]],
  [`import d from "d"; beforeAll(() => d.a()); on && d.b(); f(xs.map((x) => d.c(x)));`, ["d.a;", "d.b;", "d.c"]],
  [`import d from "d"; plugins.forEach(d.extend); words.map(d.trim);`, ["d.extend;"]],
  [`import a from "axios"; import retry from "retry"; retry(a, {});`, ["retry;", "axios passed"]],
  [`import "moment/locale/de"; require("other");`, ["moment/locale/de imported", "other imported"]],
  [
    `var import_de = require("dayjs/locale/de"), b = __toESM(require("b"), 1);`,
    ["dayjs/locale/de imported", "b imported"],
  ],
  [`import de from "de"; const a = require("a"); export const b = require("b"); export { a };`, ["de imported"]],
  [`import { Type } from "types"; let a: Type;`, []],
  [
    `import a from "a"; import b from "b"; table[id] = a; registry.set("b", b); table[id] = a.trim;`,
    ["a escapes", "b escapes"],
  ],
  [`const get = once(() => require("a")); get().config(); vc.setup(() => require("b"));`, ["a escapes"]],
  [`import { z } from "zod"; const schema: z.ZodType = other; z.config<A>(b as B);`, ["zod.z.config;"]],
  [`import A from "amounts"; const one = new A(1); one.n = 2; one.add(1);`, []],
  [`import { own } from "./own.js"; own.start();`, []],
  [`import _ from "lodash"; export { _ }; xs.forEach((_) => { _.a = 1; }); function f(_) { _.b(); } // _.c();`, []],
  [`import a from "a"; const text = "a.b = 1; a.c();"; const copy = { ...a.defaults }; copy.x = 1;`, []],
])("finds the accesses in %s", (source, expected) => {
  expect(touched(source)).toEqual(expected);
});

it.each([
  `import p from "p"; const setup = (it) => it.add("a", f); setup(p);`,
  `import p from "p"; const setup = __name((it) => it.add(), "setup"); setup(p);`,
  `import p from "p"; const { add } = p; add();`,
  `import p from "p"; const add = p.add.bind(p); add();`,
  `import p from "p"; const get = () => p; get().add();`,
  `import p from "p"; for (const one of [p]) one.add();`,
  `import p from "p"; class A { constructor(q) { this.q = q; } start() { this.q.add(); } } new A(p);`,
  `const { default: p } = await import("p"); p.add();`,
  `import("p").then((p) => { p.add(); });`,
  `const p = createRequire(import.meta.url)("p"); p.add();`,
  `var import_p = __toESM(require("p"), 1); import_p.default.add();`,
  `const __vite_ssr_import_0__ = await __vite_ssr_import__("p", {}); (0,__vite_ssr_import_0__.add)();`,
])("follows the alias in %s", (source) => {
  expect(touched(source)).toEqual(["p.add;"]);
});

it.each([
  [`import { q } from "./lib.js"; q.add();`, `export { default as q } from "p";`],
  [`import q from "./lib.js"; q.add();`, `import p from "p"; export default p;`],
  [`import { add } from "./lib.js"; add();`, `export * from "p";`],
  [`require("./lib").add();`, `module.exports = require("p");`],
  [`require("./lib").q.add();`, `const p = require("p"); __export(exports, { q: () => p });`],
  [`import p from "p"; import { start } from "./lib.js"; start(p);`, `export function start(q) { q.add(); }`],
])("follows the alias in %s through %s", (source, lib) => {
  expect(touched(source, { "lib.js": lib })).toEqual(["p.add;"]);
});

it("tells where a statement runs", () => {
  const source = `import p from "p"; import { clean } from "./lib.js";
    function start() { p.load(); }
    start();
    export function handler() { p.driver(); }
    await vc.setup(() => { p.task(); });
    await rows.map((row) => { p.either(); }).mapAsync(clean).count();`;
  const lib = `import p from "p"; const inner = () => { p.task(); }; export const clean = () => inner();`;
  const accesses = accessesOf(source, { "lib.js": lib });
  expect(accesses.map(({ runs }) => runs)).toEqual(["load", "driver", "task", "either", "task"]);
});

const VITE = `const __vite_ssr_import_0__ = await __vite_ssr_import__("p");
  const __vite_ssr_import_1__ = await __vite_ssr_import__("./decorate.js");`;

it.each([
  [`import { A } from "p"; import { x } from "q"; class D { n = x() } __decorateClass([A()], D.prototype, "n", 2);`, 1],
  [`import { A } from "p"; let Dto = class {}; Dto = __decorateClass([__decorateParam(0, A())], Dto);`, 1],
  [`const v_1 = require("p"); class D {} __decorate([(0, v_1.IsInt)()], D.prototype, "n", void 0);`, 1],
  [`import{IsInt as a,Rule as c}from"p";var b=class{};f([a()],b.prototype,"n",2);b=f([c()],b);`, 2],
  [`import { Type } from "p"; class A {} Type(() => B)(A.prototype, "b");`, 1],
  [`const t_1 = require("p"); let A = class {}; A = (0, t_1.Entity)("as")(A);`, 1],
  [`import{Type as a,Entity as b}from"p";class c{}a(()=>d)(c.prototype,"b"),b()(c);`, 2],
  [`import { decorate, injectable } from "p"; decorate(injectable(), Ninja);`, 1],
  [`import { Entity } from "p"; @Entity() class A {}`, 1],
  [`import debug from "p"; debug("app")("started"); const f = debug(g)(x);`, 0],
  [`${VITE} const y = (0,__vite_ssr_import_0__.parse)(x);`, 0],
  [`${VITE} (0,__vite_ssr_import_0__.Type)(() => B)(A.prototype, "b");`, 1],
  [`${VITE} A = (0,__vite_ssr_import_1__.default)([(0,__vite_ssr_import_0__.Entity)(options)], A);`, 1],
])("finds the decorators in %s", (source, count) => {
  const decorators = accessesOf(source).filter(({ kind }) => kind === "decorator");
  expect(decorators.map(({ specifier }) => specifier)).toEqual(new Array(count).fill("p"));
});

it("scans a source with an inline source map of megabytes", () => {
  const source = `import { a } from "a"; import "b"; a.c();\n//# sourceMappingURL=data:;base64,${"QUFD".repeat(1 << 19)}`;
  expect(touched(source)).toEqual(["b imported", "a.a.c;"]);
});
