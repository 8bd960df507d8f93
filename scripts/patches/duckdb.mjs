/**
 * Bundles the JavaScript of `@duckdb/node-api` unchanged, because loading its 199 files takes the driver and each slot 75 ms.
 * The addon is not bundled. It comes from the user's installation, whose version `volley/sql` checks.
 */
import { createRequire } from "node:module";
import { ROOT } from "../workspace.mjs";

const API = "@duckdb/node-api";
const ADDON = `module.exports = require("./packages/sql/src/base/duckdb.ts").duckdbBindings();`;

/** @type {import("esbuild").Plugin} */
export const bundledDuckDb = {
  name: "bundled-duckdb",
  setup(build) {
    build.onResolve({ filter: /^@duckdb\/node-api$/ }, () => ({ path: createRequire(import.meta.url).resolve(API) }));
    build.onResolve({ filter: /^@duckdb\/node-bindings$/ }, ({ path }) => ({ path, namespace: "addon" }));
    build.onLoad({ filter: /./, namespace: "addon" }, () => ({ contents: ADDON, resolveDir: ROOT }));
  },
};
