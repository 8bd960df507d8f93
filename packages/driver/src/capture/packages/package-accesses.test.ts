import { expect, it } from "vitest";
import { packageAccesses, sourceWords } from "./package-accesses.js";

const isPackage = (specifier: string) => !specifier.startsWith(".");
/** Lists the package members that a source uses. `=` marks a write, and `;` marks a call for side effects. */
const touched = (source: string) =>
  packageAccesses(source, isPackage).touches.map(
    ({ path, isWritten, isStatement }) => `${path.join(".")}${isWritten ? "=" : isStatement ? ";" : ""}`,
  );
/** Lists the packages and the members of packages that escape. */
function escaping(source: string): string[] {
  const { escaping: packages, touches } = packageAccesses(source, isPackage);
  const members = touches.filter(({ escapes }) => escapes).map(({ specifier, path }) => [specifier, ...path].join("."));
  return [...packages, ...members];
}

it("finds calls and writes to package members anywhere in a source", () => {
  expect(touched(`import d from "dayjs"; import utc from "dayjs/utc"; d.extend(utc);`)).toEqual(["extend;", "utc"]);
  expect(touched(`import { Settings } from "luxon";\nSettings.defaultZone = "utc";`)).toEqual(["defaultZone="]);
  expect(touched(`import { Settings } from "luxon"; Object.assign(Settings, zone);`)).toEqual(["Settings="]);
  expect(
    touched(`const immer_1 = require("immer");\nfunction main() { (0, immer_1.enableMapSet)(); }\nmain();`),
  ).toContain("enableMapSet;");
  expect(touched(`import i18n from "i18next";\nawait i18n.init({ lng: "de" });`)).toEqual(["init;"]);
  expect(touched(`import i18n from "i18next";\nconst t = await i18n.init({ lng: "de" });`)).toEqual(["init"]);
  expect(
    touched(`import b from "handlebars";\nclass Views { constructor() {\n b.registerHelper("a", String);\n} }`),
  ).toEqual(["registerHelper;"]);
  expect(touched(`var a=require("numeral");!function(){a.locale("de")}();`)).toContain("locale;");
  expect(touched(`import a from "axios"; a.defaults.headers[names[0]].type = 1; f(a.all[0] === 1);`)).toEqual([
    "defaults.headers.*=",
    "all",
  ]);
  expect(touched(`import d from "d"; beforeAll(() => d.a()); on && d.b(); xs.map((x) => d.c(x));`)).toEqual([
    "a;",
    "b;",
    "c",
  ]);
  expect(touched(`import { z } from "zod"; const schema: z.ZodType = other;`)).toEqual([]);
  expect(touched(`import A from "amounts"; const one = new A(1);`)).toEqual([]);
  expect(touched(`import { own } from "./own.js"; own.start();`)).toEqual([]);
});

it("finds packages that a source passes to other code", () => {
  expect(escaping(`import hb from "handlebars"; const setup = (it) => it.registerHelper("a", f); setup(hb);`)).toEqual([
    "handlebars",
  ]);
  expect(escaping(`const luxon_1 = require("luxon"); setup(luxon_1.Settings);`)).toEqual(["luxon.Settings"]);
  expect(
    escaping(
      `const __vite_ssr_import_0__ = await __vite_ssr_import__("moment", {}); setup((0,__vite_ssr_import_0__.default), 1);`,
    ),
  ).toEqual(["moment"]);
  expect(escaping(`const luxon_1 = require("luxon"); const settings = luxon_1.Settings;`)).toEqual(["luxon.Settings"]);
  expect(escaping(`import _ from "lodash"; words.map(_.trim);`)).toEqual(["lodash.trim"]);
  expect(escaping(`import p from "pluralize"; const { addIrregularRule } = p;`)).toEqual(["pluralize"]);
  expect(escaping(`export { default as pluralize } from "pluralize";`)).toEqual(["pluralize"]);
  expect(escaping(`const { default: p } = await import("pluralize");`)).toEqual(["pluralize"]);
  expect(escaping(`const p = createRequire(import.meta.url)("pluralize");`)).toEqual(["pluralize"]);
  expect(escaping(`import p from "pluralize"; console.log(p("word"), p.plural("word"));`)).toEqual([]);
  expect(
    escaping(
      `import _ from "lodash"; const at = { _: 1 }; xs.map((_, index) => index); function f(a, _) {} a instanceof _;`,
    ),
  ).toEqual([]);
});

it("does not count the program's own fields and exports as possible writes to a package", () => {
  const { assigned } = sourceWords("this.config = 1; exports.util = 2; this.settings.zone = 3; mine.locale = 4;");
  expect([...assigned]).toEqual(["zone", "locale"]);
});
