/**
 * The two places where the code of a bundled dependency differs from what is published. Both concern undici, and each saves at
 * least 50 ms of start-up; docs/internals/decisions/0001-start-up.md has the measurements. Do not add a patch that saves less.
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Describes the changes to each patched package, for the SBOM. */
export const PATCH_NOTES = {
  fastify: "Its logger, schema compilers, request injection and version checks of plugins are left out.",
  undici:
    "Only Pool, EnvHttpProxyAgent and their request methods are bundled. The WebAssembly HTTP parser is compiled with a larger V8 tiering budget.",
};

const POOL = fileURLToPath(new URL("undici-pool.mjs", import.meta.url));
const WASM_PARSER = fileURLToPath(new URL("wasm-parser.cjs", import.meta.url));
const COMPILE_CALL = "new WebAssembly.Module(";

/** An esbuild plugin. The build fails if an update of undici moves a file or removes the code that is patched. */
export const undiciPatches = {
  name: "undici-patches",
  setup(build) {
    build.onResolve({ filter: /^undici$/ }, ({ importer }) =>
      /[\\/]node_modules[\\/]/.test(importer) ? undefined : { path: POOL },
    );
    build.onLoad({ filter: /undici[\\/]lib[\\/]dispatcher[\\/]client-h1\.js$/ }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      if (!source.includes(COMPILE_CALL)) throw new Error(`${path} no longer contains ${COMPILE_CALL}`);
      return { contents: source.replaceAll(COMPILE_CALL, `require("volley:wasm-parser").compile(`) };
    });
    build.onResolve({ filter: /^volley:wasm-parser$/ }, () => ({ path: WASM_PARSER }));
  },
};
