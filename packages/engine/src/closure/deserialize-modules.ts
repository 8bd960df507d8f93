/** Resolves references to module exports and package internals in the deserializing process. */

import { isPackageFile } from "../lib/call-sites/call-site.js";
import { VolleyError } from "../lib/errors.js";
import { memberOf } from "./deserialize-members.js";
import { VARIABLE_STEP } from "./envelope-format.js";
import type { NodeRecord } from "./envelope-reader.js";
import type { DeserializeHost } from "./types.js";

export function moduleMember(record: NodeRecord, host: DeserializeHost): unknown {
  const [specifier, file, ...path] = record.strings as [string, string, ...string[]];
  // Load a package's entry file before its inner files. A `file:` URL is the importing file, not an entry.
  if (specifier !== file && !file.startsWith("file:") && isPackageFile(file) && isPackageFile(specifier))
    host.requireFrom(file)(file);
  const value = memberFrom(file, [specifier, ...path], host);
  const [classId, packageId] = record.numbers as [number, number];
  if (packageId >= 0) host.registerPackage(packageId);
  if (classId >= 0) {
    if (typeof value !== "function") throw missingExportError(specifier, path);
    host.registerClass(classId, value);
  }
  return value;
}

/**
 * The error for a class that a package created at run time and added to its exports: `mongoose.model("Person",
 * schema)`.
 */
function missingExportError(specifier: string, path: readonly string[]): VolleyError {
  const name = specifier.replace(/^.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+).*$/, "$1");
  return new VolleyError(
    "CLOSURE_CAPTURE",
    `a function uses \`${path.join(".")}\` of the package ${name}, which the program added at run time and which does not exist on executors. Create it inside the function, or at the top level of a module that the function imports`,
  );
}

export function memberFrom(file: string, [specifier = "", ...path]: readonly string[], host: DeserializeHost): unknown {
  let value: unknown = host.requireFrom(file)(specifier);
  for (const step of path) {
    value = step.startsWith(VARIABLE_STEP)
      ? host.variableOf(value as Function, step.slice(VARIABLE_STEP.length))
      : memberOf(value, step, specifier);
  }
  return value;
}
