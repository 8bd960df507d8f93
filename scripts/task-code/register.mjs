/**
 * Makes each module of a library register its top-level values as `file:name`, so that closures refer to them by name
 * and a slot takes them from its own copy of the library. The bundler, Vitest and `run-source` all apply this one
 * transformation, because the driver and the slots must agree on the names. See docs/internals/libraries.md.
 */
import { readFileSync } from "node:fs";
import { dirname, extname, join, relative, resolve, sep } from "node:path";
import { globSync } from "tinyglobby";
import { parseSync } from "vite";
import { LIBRARY_ENTRIES, ROOT } from "../workspace.mjs";
import { argumentChecksOf } from "./argument-checks.mjs";

/** The module that the added code imports. A slot provides it to the libraries that it loads. */
export const REGISTRY = "@volley/engine/closure/known-values.js";

const SOURCE_FILE = /(?<!\.test|\.d)\.[jt]s$/;

/**
 * Returns the directory of each library's task code, by the library's name. A library has task code if it imports
 * `volley/extend` or `volley/internal`. Of those two, slots contain only `task/`.
 */
export function taskCodeDirectories(libraries = LIBRARY_ENTRIES) {
  const directories = new Map([["extend", join(ROOT, "packages/extend/src/task")]]);
  for (const [name, entry] of Object.entries(libraries)) {
    const directory = dirname(resolve(ROOT, entry));
    if (name !== "extend" && importsExtend(directory)) directories.set(name, directory);
  }
  return directories;
}

function importsExtend(directory) {
  return globSync("**", { cwd: directory, ignore: "**/node_modules/**" }).some(
    (file) =>
      SOURCE_FILE.test(file) && /from "volley\/(extend|internal)"/.test(readFileSync(join(directory, file), "utf8")),
  );
}

/** Returns the statements to append to the module at `path`, or undefined if it has no task code and no public export. */
export function registrationOf(path, directories) {
  const [library, directory] = [...directories].find(([, root]) => resolve(path).startsWith(root + sep)) ?? [];
  const checks = argumentChecksOf(path, library !== undefined);
  if (library === undefined || !SOURCE_FILE.test(path)) return checks || undefined;
  const imports = [`import { registerLibraryValues as __register } from "${REGISTRY}";`];
  const nameToVariable = new Map();
  for (const statement of parseSync(path, readFileSync(path, "utf8")).program.body) {
    if (statement["exportKind"] === "type") continue;
    for (const name of declaredNames(statement)) nameToVariable.set(name, name);
    if (statement.type !== "ExportNamedDeclaration") continue;
    for (const { exportKind, local, exported } of statement.specifiers) {
      if (exportKind === "type") continue;
      const localName = local["name"];
      const exportedName = exported["name"];
      // `export { a } from "b"` creates no variable.
      const variable = statement.source ? `__export_${exportedName}` : localName;
      if (statement.source) imports.push(`import { ${localName} as ${variable} } from ${statement.source.raw};`);
      nameToVariable.set(exportedName, variable);
    }
  }
  if (nameToVariable.size === 0) return undefined;
  const file = relative(directory, path).slice(0, -extname(path).length).replaceAll(sep, "/");
  const values = [...nameToVariable].map(([name, variable]) => `${name}: ${variable}`).join(", ");
  return `${checks}\n${imports.join("\n")}\n__register("${library}", "${file}", { ${values} });\n`;
}

/** A `let` is left out, because its value in a slot may be another one than on the driver. */
function declaredNames(statement) {
  const isExported = statement.type === "ExportNamedDeclaration";
  const node = isExported ? statement.declaration : statement;
  if (!node || node.declare) return [];
  if (node.type === "FunctionDeclaration" || node.type === "ClassDeclaration") return [node.id.name];
  if (node.type !== "VariableDeclaration" || node.kind !== "const") return [];
  return node.declarations
    .filter(({ id, init }) => id.type === "Identifier" && (isExported || !isAlias(init)))
    .map(({ id }) => id.name);
}

/** The value of `const hasOwn = Object.hasOwn` is not the library's, and a user's closure may refer to it too. */
function isAlias(expression) {
  if (expression.type.startsWith("TS")) return isAlias(expression.expression);
  return expression.type === "Identifier" || expression.type === "MemberExpression";
}

/** The plugin for the bundles. The statements are appended, so they do not shift any position in a source map. */
export function esbuildTaskCode(directories) {
  const load = ({ path }) => {
    const registration = registrationOf(path, directories);
    return registration && { contents: readFileSync(path, "utf8") + registration, loader: extname(path).slice(1) };
  };
  return { name: "task-code", setup: (build) => build.onLoad({ filter: /\.[jt]s$/ }, load) };
}

/** The plugin for the tests that run against the sources. */
export function viteTaskCode() {
  const directories = taskCodeDirectories();
  const transform = (code, path) => {
    const registration = registrationOf(path, directories);
    return registration && { code: code + registration, map: null };
  };
  return { name: "task-code", enforce: "pre", transform };
}
