import { createRequire } from "node:module";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { checkPeerVersion } from "./peer-versions.js";

export interface Require {
  (specifier: string): unknown;
  resolve(specifier: string): string;
}

let requireFrom: (file: string) => Require = createRequire;

/** Replaces the way in which this thread loads peers. Cluster executors fetch them from the driver first. */
export function setPeerLoader(loader: typeof requireFrom): void {
  requireFrom = loader;
}

/**
 * Loads an optional peer dependency of `volley`, on the driver or in a task. The package is resolved from Volley's own
 * files, and Node loads it once per thread.
 *
 * @param feature the feature that needs the package, for the error message
 * @param install the arguments of `npm install` that fix the error; by default, the package's name
 * @throws PACKAGE_UNAVAILABLE if the package is not installed, is too old, or fails to load
 * @example const pg = requirePeer<typeof import("pg")>("pg", "volley/postgres", "pg pg-copy-streams")
 */
export function requirePeer<T>(name: string, feature: string, install: string = name): T {
  checkPeerVersion(name, feature, import.meta.url);
  try {
    return requireFrom(import.meta.url)(name) as T;
  } catch (cause) {
    if (VolleyError.is(cause) && cause.details.isOtherPlatform === true) throw cause;
    const [reason] = String((cause as Error | undefined)?.message).split("\n");
    throw new VolleyError(
      "PACKAGE_UNAVAILABLE",
      `${feature} needs the package "${name}", which cannot be loaded (${reason}). Install it with: npm install ${install}`,
      { cause },
    );
  }
}

/** Loads a dependency of an optional peer. Under pnpm, only that peer can resolve it. */
export function requireFromPeer<T>(peer: string, dependency: string): T {
  return requireFrom(requireFrom(import.meta.url).resolve(`${peer}/package.json`))(dependency) as T;
}
