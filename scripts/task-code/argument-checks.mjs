/**
 * Makes the functions and classes that a library's `index.ts` exports reject surplus arguments, so that a new export needs no
 * registration. The checks are added to the module that declares them, where tasks find the same values as the driver.
 */
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { parseSync } from "vite";
import { LIBRARY_ENTRIES, ROOT } from "../workspace.mjs";

/** The exports of these are building blocks for other libraries, which call many of them for each row. */
const UNCHECKED = ["extend", "formats", "schema"];

let fileToExports;

/** A class that is exported only as a type still has instances that users call. */
function publicExports() {
  const files = new Map();
  for (const [library, entry] of Object.entries(LIBRARY_ENTRIES)) {
    if (UNCHECKED.includes(library)) continue;
    const index = resolve(ROOT, entry);
    for (const statement of parseSync(index, readFileSync(index, "utf8")).program.body) {
      if (statement.type !== "ExportNamedDeclaration" || !statement.source) continue;
      const { source, specifiers } = statement;
      const file = resolve(dirname(index), source.value.replace(/\.js$/, ".ts"));
      files.set(file, [...(files.get(file) ?? []), ...specifiers.map(({ local }) => local["name"])]);
    }
  }
  return files;
}

/** Returns the statements to append to the module at `path`. Task code cannot import the engine in a slot. */
export function argumentChecksOf(path, isTaskCode) {
  fileToExports ??= publicExports();
  const names = fileToExports.get(resolve(path));
  if (names === undefined) return "";
  const checks = parseSync(path, readFileSync(path, "utf8")).program.body.flatMap((statement) => {
    const declaration = statement["declaration"];
    const name = declaration?.id?.name;
    if (!names.includes(name)) return [];
    // The bundler renames a function whose name another module also uses, and errors would show that name.
    const named = `Object.defineProperty(${name}, "name", { value: "${name}" })`;
    if (declaration.type === "FunctionDeclaration") return `${name} = __check(${named});`;
    return declaration.type === "ClassDeclaration" ? `__check(${named});` : [];
  });
  const from = isTaskCode ? "volley/internal" : "@volley/engine/lib/arguments/argument-count.js";
  return checks.length === 0 ? "" : `\nimport { withArgumentCheck as __check } from "${from}";\n${checks.join("\n")}\n`;
}
