/** Programs that use popular packages as their READMEs show, and the installation of those packages. */

import { execFile } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { installOnce } from "../../kit/install.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const VERSIONS = `
  @ai-sdk/openai@3.0.141 @aws-sdk/client-s3@3.1194.0 ai@6.0.347 ajv@8.20.0 ajv-formats@3.0.1 axios@1.23.0
  axios-retry@4.5.0 big.js@7.0.1 bignumber.js@11.1.5 chalk@5.6.2 cheerio@1.2.0 date-fns@4.4.0 date-fns-tz@3.2.0
  dayjs@1.11.23 decimal.js@10.6.0 fs-extra@11.4.1 handlebars@4.7.10 i18next@26.7.2 immer@11.2.26 ioredis@6.2.0
  joi@18.3.2 js-yaml@5.6.1 knex@3.3.0 lodash@4.18.1 luxon@3.7.2 markdown-it@15.2.2 marked@18.4.4 mathjs@15.3.0
  moment@2.31.0 mustache@4.2.0 numeral@2.0.6 openai@6.49.0 papaparse@5.7.2 pg@8.23.1 pluralize@8.0.0 qs@6.17.2
  ramda@0.32.0 semver@7.8.6 sharp@0.35.6 slugify@1.6.9 sql.js@1.17.0 tiktoken@1.0.22 undici@7.30.5 uuid@14.0.3
  validator@13.15.35 yup@1.7.1 zod@4.6.7`;

/** Returns the directory `node_modules` that has the packages. */
export function installPackages(): string {
  const script = 'mkdir "$DIR"; cd "$DIR"; echo "{}" > package.json; npm install --silent --ignore-scripts "$@"';
  return join(installOnce("npm-popular", script, ...VERSIONS.trim().split(/\s+/)), "node_modules");
}

/** Runs `main.mjs` in a project that has the packages, and returns the JSON that it prints. */
export async function runWithPackages(files: Record<string, string>, modules = installPackages()): Promise<unknown> {
  const cwd = temporaryDirectory();
  symlinkSync(modules, join(cwd, "node_modules"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const { NODE_OPTIONS: _options, VITEST: _vitest, ...env } = process.env;
  return JSON.parse((await promisify(execFile)(process.execPath, ["main.mjs"], { cwd, env })).stdout);
}

export interface Program {
  readonly imports: string;
  /** Statements that configure the package. */
  readonly configure?: string;
  /** An expression for a client, which the program calls `own`, and one that closes it. */
  readonly create?: string;
  readonly close?: string;
  /** An expression. `servers` holds the addresses of the servers. */
  readonly use: string;
  readonly expected: unknown;
  /** What happens if `configure` runs outside `vc.setup`. */
  readonly outside?: "copied" | "refused";
}

export const PROGRAMS: Readonly<Record<string, Program>> = {
  knex: {
    imports: `import knex from "knex"; import pg from "pg";`,
    configure: "pg.types.setTypeParser(20, Number);",
    use: `{ const db = knex({ client: "pg", connection: servers.postgres });
      return db.raw("select 1::bigint as n").then(({ rows }) => rows[0].n + 1).finally(() => db.destroy()); }`,
    expected: 2,
    outside: "refused",
  },
  pg: {
    imports: `import pg from "pg";`,
    create: "new pg.Pool({ connectionString: servers.postgres })",
    close: "own.end()",
    use: `(await own.query("select 6 * 7 as n")).rows[0].n`,
    expected: 42,
  },
  "date-fns-tz": {
    imports: `import { setDefaultOptions } from "date-fns/setDefaultOptions"; import { de } from "date-fns/locale/de";
      import { formatInTimeZone } from "date-fns-tz";`,
    configure: "setDefaultOptions({ locale: de });",
    use: `formatInTimeZone(0, "Asia/Tokyo", "MMMM HH")`,
    expected: "Januar 09",
    outside: "refused",
  },
  "axios-retry": {
    imports: `import axios from "axios"; import axiosRetry from "axios-retry";`,
    configure: "axiosRetry(axios, { retries: 2 });",
    use: `axios.get(servers.http + "/status/503", { proxy: false }).catch((error) => error.config["axios-retry"]?.retryCount)`,
    expected: 2,
    outside: "refused",
  },
  undici: {
    imports: `import { Agent, setGlobalDispatcher } from "undici";`,
    configure: `setGlobalDispatcher(new Agent().compose((next) => (options, handler) =>
      next({ ...options, path: options.path.replace("/echo/plain", "/echo/dispatched") }, handler)));`,
    use: `(await fetch(servers.http + "/echo/plain")).text()`,
    expected: "dispatched",
    outside: "refused",
  },
  sharp: {
    imports: `import sharp from "sharp";`,
    configure: `sharp.block({ operation: ["VipsForeignLoadSvg"] });`,
    use: `sharp(Buffer.from('<svg width="2" height="2"/>')).metadata().then(() => "read", () => "blocked")`,
    expected: "blocked",
    outside: "refused",
  },
  ioredis: {
    imports: `import Redis from "ioredis";`,
    create: "new Redis(servers.redis)",
    close: "own.disconnect()",
    use: `own.echo("hello")`,
    expected: "hello",
  },
  "@aws-sdk/client-s3": {
    imports: `import { ListBucketsCommand, S3Client } from "@aws-sdk/client-s3";`,
    create: "new S3Client({ ...servers.s3, forcePathStyle: true })",
    use: "(await own.send(new ListBucketsCommand({}))).Buckets[0].Name",
    expected: "test",
  },
  tiktoken: {
    imports: `import { get_encoding } from "tiktoken";`,
    create: `get_encoding("gpt2")`,
    use: `[...own.encode("hello world")]`,
    expected: [31373, 995],
  },
  "sql.js": {
    imports: `import initSqlJs from "sql.js";`,
    create: "new (await initSqlJs()).Database()",
    use: `own.exec("select 1 + 1")[0].values`,
    expected: [[2]],
  },
  mathjs: {
    imports: `import { all, create } from "mathjs";`,
    create: `create(all, { number: "BigNumber" })`,
    use: `String(own.evaluate("0.1 + 0.2"))`,
    expected: "0.3",
  },
  openai: {
    imports: `import OpenAI from "openai";`,
    create: `new OpenAI({ baseURL: servers.http + "/status/429", apiKey: "key", maxRetries: 0 })`,
    use: "own.models.list().catch((error) => error instanceof OpenAI.RateLimitError)",
    expected: true,
  },
  ai: {
    imports: `import { createOpenAI } from "@ai-sdk/openai"; import { embed } from "ai";`,
    create: `createOpenAI({ baseURL: servers.http, apiKey: "key" }).embedding("small")`,
    use: `(await embed({ model: own, value: "four" })).embedding`,
    expected: [4],
  },
  ajv: {
    imports: `import Ajv from "ajv"; import addFormats from "ajv-formats";`,
    create: `addFormats(new Ajv()).compile({ type: "string", format: "date" })`,
    use: `[own("2020-01-01"), own("soon")]`,
    expected: [true, false],
  },
  ...configured({
    dayjs: [`dayjs from "dayjs"; import utc from "dayjs/plugin/utc.js"`, "dayjs.extend(utc)", "dayjs.utc(0).hour()", 0],
    moment: ["moment", `moment.updateLocale("en", { invalidDate: "none" })`, "moment(NaN).format()", "none"],
    luxon: [`* as luxon from "luxon"`, `luxon.Settings.defaultZone = "UTC+3"`, "luxon.DateTime.fromMillis(0).hour", 3],
    "decimal.js": [`Decimal from "decimal.js"`, "Decimal.set({ precision: 3 })", "String(Decimal.div(1, 3))", "0.333"],
    "big.js": [`Big from "big.js"`, "Big.DP = 2", "String(Big(1).div(3))", "0.33"],
    "bignumber.js": [`B from "bignumber.js"`, "B.config({ DECIMAL_PLACES: 1 })", "String(B(1).div(3))", "0.3"],
    handlebars: ["handlebars", `handlebars.registerHelper("a", () => 7)`, `handlebars.compile("{{a}}")({})`, "7"],
    mustache: ["mustache", `mustache.tags = ["<", ">"]`, `mustache.render("<a>", { a: 1 })`, "1"],
    marked: [`{ marked } from "marked"`, "marked.use({ breaks: true })", `marked.parseInline("a\\nb")`, "a<br>b"],
    immer: [`* as i from "immer"`, "i.enableMapSet()", "i.produce(new Set(), (set) => void set.add(1)).size", 1],
    numeral: ["numeral", `numeral.zeroFormat("none")`, `numeral(0).format("0")`, "none"],
    slugify: ["slugify", `slugify.extend({ "☢": "hot" })`, `slugify("a ☢")`, "a-hot"],
    pluralize: ["pluralize", `pluralize.addIrregularRule("a", "many")`, `pluralize("a")`, "many"],
  }),
  lodash: {
    imports: `import _ from "lodash";`,
    configure: "_.mixin({ twice: (x) => 2 * x });",
    use: "_.twice(2)",
    expected: 4,
  },
  i18next: {
    imports: `import i18next from "i18next";`,
    configure: `await i18next.init({ lng: "de", resources: { de: { translation: { yes: "ja" } } } });`,
    use: `i18next.t("yes")`,
    expected: "ja",
  },
  yup: {
    imports: `import * as yup from "yup";`,
    configure: `yup.setLocale({ mixed: { required: "missing" } });`,
    use: "yup.string().required().validate(undefined).catch(({ message }) => message)",
    expected: "missing",
    outside: "copied",
  },
  ...unconfigured({
    zod: [`import { z } from "zod"; z.string().parse("");`, "z.number().safeParse(1).success", true],
    joi: [`import Joi from "joi";`, `Joi.number().validate("2").value`, 2],
    "a joi schema": [
      `import Joi from "joi"; const order = Joi.object({ box: Joi.object({ size: Joi.number().default(1) }).default() });`,
      "order.validate({}).value",
      { box: { size: 1 } },
    ],
    "markdown-it": [`import markdown from "markdown-it";`, `markdown().renderInline("*a*")`, "<em>a</em>"],
    cheerio: [`import { load } from "cheerio/slim";`, `load("<b>a</b>")("b").text()`, "a"],
    "js-yaml": [`import { load } from "js-yaml";`, `load("a: 1")`, { a: 1 }],
    papaparse: [
      `import Papa from "papaparse"; Papa.parse("a", { step() {} });`,
      `Papa.parse("a,b").data`,
      [["a", "b"]],
    ],
    validator: [`import validator from "validator";`, `validator.isEmail("a@example.com")`, true],
    uuid: [`import { v4, validate } from "uuid";`, "validate(v4())", true],
    semver: [`import semver from "semver";`, `semver.major("2.1.0")`, 2],
    ramda: [`import * as R from "ramda"; R.forEach(String, [1]);`, "R.sum([1, 2])", 3],
    chalk: [`import { Chalk } from "chalk";`, `new Chalk({ level: 1 }).bold("a")`, "\u001b[1ma\u001b[22m"],
    qs: [`import qs from "qs";`, `qs.parse("a[b]=1")`, { a: { b: "1" } }],
    "fs-extra": [`import fs from "fs-extra"; await fs.emptyDir("out");`, `fs.pathExists("/")`, true],
  }),
};

function configured(table: Record<string, [clause: string, configure: string, use: string, expected: unknown]>) {
  return Object.fromEntries(
    Object.entries(table).map(([name, [clause, configure, use, expected]]): [string, Program] => {
      const imports = `import ${clause === name ? `${name} from "${name}"` : clause};`;
      return [name, { imports, configure: `${configure};`, use, expected, outside: "copied" }];
    }),
  );
}

function unconfigured(table: Record<string, [imports: string, use: string, expected: unknown]>) {
  return Object.fromEntries(
    Object.entries(table).map(([name, [imports, use, expected]]) => [name, { imports, use, expected }]),
  );
}
