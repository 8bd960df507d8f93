import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { packageAccesses, sourceWords } from "./package-accesses.js";
import { configuredPackages } from "./package-setup.js";

const setUp = (source: string) => configuredPackages(source, (specifier) => !specifier.startsWith("."));

it("finds packages that are imported for their side effects", () => {
  expect(setUp(`import "moment/locale/de";`)).toEqual(["moment/locale/de"]);
  expect(setUp(`"use strict"; require("moment/locale/de");`)).toEqual(["moment/locale/de"]);
});

it("finds packages whose decorators register their targets", () => {
  const source = `import { IsInt, Min } from "class-validator"; import { Type } from "class-transformer"; import { x } from "other";
    let Dto = class { n = x() }; __decorateClass([IsInt()], Dto.prototype, "n", 2); Dto = __decorateClass([__decorateParam(0, Type())], Dto);`;
  expect(setUp(source).sort()).toEqual(["class-transformer", "class-validator"]);
  expect(
    setUp(`const v_1 = require("v"); class D {} __decorate([(0, v_1.IsInt)()], D.prototype, "n", void 0);`),
  ).toEqual(["v"]);
  expect(
    setUp(`import{IsInt as a}from"v";import{Rule as c}from"w";var b=class{};f([a()],b.prototype,"n",2);b=f([c()],b);`),
  ).toEqual(["w", "v"]);
});

it("finds packages whose decorators are called by hand", () => {
  expect(setUp(`import { Type } from "t"; class A {} Type(() => B)(A.prototype, "b");`)).toEqual(["t"]);
  expect(setUp(`const t_1 = require("t"); let A = class {}; A = (0, t_1.Entity)("as")(A);`)).toEqual(["t"]);
  expect(setUp(`import{Type as a,Entity as b}from"t";class c{}a(()=>d)(c.prototype,"b"),b()(c);`)).toEqual(["t"]);
  expect(setUp(`import { decorate, injectable } from "inversify"; decorate(injectable(), Ninja);`)).toEqual([
    "inversify",
  ]);
  expect(setUp(`import debug from "debug"; debug("app")("started"); const f = curry(g)(x);`)).toEqual([]);
});

it("tells decorators from other calls in the output of Vite, where every imported function is called indirectly", () => {
  const underVite = (body: string) =>
    setUp(`async () => { const __vite_ssr_import_0__ = await __vite_ssr_import__("p"); ${body} }`);
  expect(underVite(`const y = (0,__vite_ssr_import_0__.parse)(x);`)).toEqual([]);
  expect(underVite(`(0,__vite_ssr_import_0__.Type)(() => B)(A.prototype, "b");`)).toEqual(["p"]);
  const helper = `const __vite_ssr_import_1__ = await __vite_ssr_import__("./helpers/decorate.js");`;
  const decorated = `A = (0,__vite_ssr_import_1__.default)([(0,__vite_ssr_import_0__.Entity)(options)], A);`;
  expect(underVite(helper + decorated)).toEqual(["p"]);
});

it("scans a source with an inline source map of megabytes", () => {
  const source = `import { a } from "a"; import "b"; a.c();\n//# sourceMappingURL=data:;base64,${"QUFD".repeat(1 << 19)}`;
  const scan = () => [setUp(source), packageAccesses(source, () => true).touches.length, sourceWords(source).called];
  // A pattern that is quadratic in the length of a word would run for hours, and only this timeout can interrupt it.
  expect(runInNewContext("scan()", { scan }, { timeout: 30_000 })).toEqual([["b"], 1, new Set(["c"])]);
});

it("does not treat ordinary use of a package as setup", () => {
  expect(setUp(`import _ from "lodash"; const f = (x) => { _.set(x, "a", 1); return x; }; _.forEach([1], f);`)).toEqual(
    [],
  );
  expect(setUp(`import { z } from "zod"; export const s = z.string(); s.parse("");`)).toEqual([]);
  expect(setUp(`import { own } from "./own.js"; own.start();`)).toEqual([]);
});
