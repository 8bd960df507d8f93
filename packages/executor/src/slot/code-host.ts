/** Lets deserialized user code resolve modules relative to its source file, and compiles it under that file's name. */

import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { isAbsolute, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { constants, Script } from "node:vm";
import { vitePath } from "@volley/engine/closure/vite-path.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { CodeHost } from "@volley/engine/runtime/stage-runner.js";
import { isDebugged } from "../shared/debugging.js";
import { scopeVariable } from "./scope-variable.js";
import { TypeScriptFiles, withLoadHint } from "./typescript-files.js";

type Import = (specifier: string, options?: object) => Promise<unknown>;

/** Makes `import()` in compiled code resolve relative to the script's file name. */
const importModuleDynamically = constants.USE_MAIN_CONTEXT_DEFAULT_LOADER;

export function createCodeHost(): CodeHost {
  const fileToRequire = new Map<string, (specifier: string) => unknown>();
  const fileToImport = new Map<string, Import>();
  return {
    requireFrom: (file, loader = "") =>
      getOrCreate(fileToRequire, `${file}\n${loader}`, () => requireFrom(pathOf(file), loader)),
    importFrom: (file, loader = "") =>
      getOrCreate(fileToImport, `${file}\n${loader}`, () => importFrom(pathOf(file), loader)),
    resolveFrom: (file) => (specifier) => resolveAsUrl(specifier, pathOf(file)),
    variableOf: scopeVariable,
    compile,
  };
}

function getOrCreate<V>(map: Map<string, V>, key: string, create: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}

/**
 * Converts a path or `file:` URL to a path. Anything else (a REPL, a data: URL) resolves from the working directory.
 */
function pathOf(file: string): string {
  if (file.startsWith("file:")) return fileURLToPath(file);
  return isAbsolute(file) ? file : join(process.cwd(), "volley-eval.js");
}

function requireFrom(path: string, loader: string): (specifier: string) => unknown {
  const require = createRequire(path);
  const required = (specifier: string): unknown => {
    try {
      typeScriptFiles.prepareRequire(specifier, path, loader);
      return require(specifier);
    } catch (error) {
      const code = (error as NodeJS.ErrnoException | undefined)?.code;
      // The package has only an `import` export condition, so resolve its file by the ESM rules.
      if (code === "ERR_PACKAGE_PATH_NOT_EXPORTED") return require(resolveAsImport(specifier, path));
      if (code === "ERR_REQUIRE_ASYNC_MODULE") {
        throw new VolleyError(
          "CLOSURE_CAPTURE",
          `${specifier} has top-level await; import it inside of an async function`,
          { cause: error },
        );
      }
      throw withLoadHint(error, specifier, path);
    }
  };
  return Object.assign(required, { resolve: require.resolve, cache: require.cache, main: require.main });
}

function resolveAsImport(specifier: string, path: string): string {
  return fileURLToPath(resolveAsUrl(specifier, path));
}

/** Runs `import.meta.resolve` relative to another file. Slots run with the flag that enables the second argument. */
function resolveAsUrl(specifier: string, path: string): string {
  const resolve = import.meta.resolve as (specifier: string, parent: string) => string;
  return resolve(specifier, pathToFileURL(path).href);
}

const typeScriptFiles = new TypeScriptFiles(resolveAsUrl);

function importFrom(path: string, loader: string): Import {
  const load = new Script("(specifier, options) => import(specifier, options)", {
    filename: path,
    importModuleDynamically,
  } as ConstructorParameters<typeof Script>[1]).runInThisContext() as Import;
  return async (given, options) => {
    const found = String(given).startsWith("/") ? vitePath(String(given), path, existsSync) : String(given);
    // `import` would take the drive letter of a Windows path for the scheme of a URL.
    const specifier = isAbsolute(found) && !found.startsWith("/") ? pathToFileURL(found).href : found;
    try {
      await typeScriptFiles.prepareImport(specifier, path, loader);
      return await load(specifier, options);
    } catch (error) {
      throw withLoadHint(error, specifier, path);
    }
  };
}

function compile(source: string, file: string, line: number, column: number): unknown {
  // The parentheses make the source an expression, and shift its first line by one column.
  // Debuggers disagree about how a source map applies to a script with offsets, so they get white space instead.
  const [lines, columns] = isDebugged() ? [line, Math.max(0, column - 1)] : [0, 0];
  const script = new Script(`${"\n".repeat(lines)}${" ".repeat(columns)}(${source}\n)`, {
    filename: file,
    lineOffset: line - lines,
    columnOffset: lines > 0 ? 0 : column - 1 - columns,
    importModuleDynamically,
  } as ConstructorParameters<typeof Script>[1]);
  return script.runInThisContext();
}
