/** Finds the function of the user's own code that another function calls, for libraries that check the source of callbacks. */

import { types } from "node:util";
import { registeredName } from "@volley/engine/closure/known-values.js";
import { isOwnFile, isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { urlOf } from "../inspector/function-urls.js";
import { withInspector } from "../inspector/inspector.js";
import { readVariable } from "../inspector/reflection.js";
import { scriptPath } from "../inspector/scripts.js";
import { isInstance, readMember } from "../modules/module-values.js";

/**
 * `path` is a variable that `caller` captures, followed by members of modules or plain objects, as in `["prices", "net"]`.
 * Returns undefined if that is not a function, or one of Volley, of Node or of a package.
 */
export function calledFunction(caller: Function, path: readonly string[]): Function | undefined {
  const value = capturedValue(caller, path);
  if (typeof value !== "function" || registeredName(value) !== undefined) return undefined;
  const url = withInspector((inspector) => urlOf({ inspector }, value));
  return url.startsWith("node:") || isPackageFile(url) || isOwnFile(scriptPath(url)) ? undefined : value;
}

/** Returns the value at such a path, or undefined if it cannot be read without running the user's code. */
export function capturedValue(caller: Function, [name = "", ...members]: readonly string[]): unknown {
  return withInspector((inspector) => {
    const scope = inspector.functionSnapshot(caller).scopes.find(({ object }) => Object.hasOwn(object, name));
    let value = readVariable(scope?.object ?? {}, name);
    for (const member of members) {
      if (typeof value !== "object" || value === null || types.isProxy(value) || isInstance(value)) return undefined;
      value = readMember(value, member).value;
    }
    return value;
  });
}
