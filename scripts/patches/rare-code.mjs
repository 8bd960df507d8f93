/**
 * Keeps code out of the bundles that every script loads. A package that few scripts run becomes a program of its own, which is
 * loaded when one of its exports is first read. The parts of fastify and undici that Volley never runs are left out.
 */
import { readJson } from "../workspace.mjs";

/** The name of each such program, the import that it replaces, and its exports. Importing any other fails the build. */
export const RARE_PROGRAMS = [
  { name: "rare-typescript", specifier: "@sveltejs/acorn-typescript", exports: ["tsPlugin"] },
  { name: "rare-encodings", specifier: "@exodus/bytes/encoding.js", exports: ["TextDecoder"] },
  { name: "rare-metrics", specifier: "prom-client", exports: ["Counter", "Gauge", "Registry"] },
  { name: "rare-tar", specifier: "tar/raw", exports: ["create", "createSync", "list"] },
  {
    name: "rare-proxy",
    specifier: "undici",
    source: "./scripts/patches/undici-proxy.mjs",
    exports: ["EnvHttpProxyAgent"],
  },
];

/** Each package requires these only on paths that Volley's options never take. That was read in its source, for this version. */
const UNUSED = [
  {
    name: "fastify",
    version: "5.12.13",
    imports: ["pino", "light-my-request", "semver", "@fastify/ajv-compiler", "@fastify/fast-json-stringify-compiler"],
  },
  {
    name: "undici",
    version: "8.14.1",
    imports: ["./client-h2.js", "../web/fetch/body.js", "../web/fetch/formdata", "../web/webidl"],
  },
];

/** @type {import("esbuild").Plugin} */
export const rareCode = {
  name: "rare-code",
  setup(build) {
    for (const { name, version, imports } of UNUSED) {
      const installed = readJson(`node_modules/${name}/package.json`).version;
      if (installed !== version)
        throw new Error(
          `${name} is now ${installed}. Check that it still never runs ${imports.join(", ")}, and update rare-code.mjs`,
        );
      build.onResolve({ filter: oneOf(imports) }, ({ path, importer }) =>
        importer.replaceAll("\\", "/").includes(`/node_modules/${name}/`) ? { path, namespace: "unused" } : undefined,
      );
    }
    build.onLoad({ filter: /./, namespace: "unused" }, ({ path }) => ({
      contents: `const fail = () => { throw new Error("${path} is not bundled"); };
        module.exports = new Proxy(fail, { get: fail });`,
    }));

    build.onResolve({ filter: /^\.\.\/entries\/rare-/ }, ({ path }) => ({ path, external: true }));
    build.onResolve({ filter: oneOf(RARE_PROGRAMS.map(({ specifier }) => specifier)) }, ({ path, kind }) =>
      path === "undici" && kind !== "dynamic-import" ? undefined : { path, namespace: "rare" },
    );
    build.onLoad({ filter: /./, namespace: "rare" }, ({ path }) => {
      const { name, exports } = RARE_PROGRAMS.find(({ specifier }) => specifier === path);
      // Each export is a function or a class, for which a proxy stands. Unlike those of CommonJS, esbuild checks such names.
      const lazy = `const lazy = (key) => {
        const load = () => require("../entries/${name}.cjs")[key];
        return new Proxy(function () {}, { apply: (_, self, args) => load().apply(self, args), construct: (_, args) => new (load())(...args) });
      };`;
      return { contents: [lazy, ...exports.map((key) => `export const ${key} = lazy("${key}");`)].join("\n") };
    });
  },
};

function oneOf(specifiers) {
  return new RegExp(`^(${specifiers.map((specifier) => specifier.replaceAll(".", "\\.")).join("|")})$`);
}
