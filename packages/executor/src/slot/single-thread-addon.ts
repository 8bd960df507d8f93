import { type SerializedError, VolleyError } from "@volley/engine/lib/errors.js";
import { serializeError } from "../shared/failure.js";

/** Node reports the second thread that loads an addon which is not context-aware with this text, and no code of its own. */
const NOT_REGISTERED = /Module did not self-register(?:: '(.*)')?/;

/** Returns the error to report if `thrown` was caused by a native addon that another thread has loaded already. */
export function singleThreadAddonError(thrown: unknown): VolleyError | undefined {
  // Packages wrap the errors of their loaders, and so does Volley.
  let error: SerializedError | undefined = serializeError(thrown);
  while (error !== undefined) {
    const match = NOT_REGISTERED.exec(error.message);
    if (match !== null) {
      return new VolleyError(
        "PACKAGE_UNAVAILABLE",
        `the native addon ${match[1] ?? "of a package"} can be loaded in only one thread per process, and slots are threads. Use executors with one slot, such as the master "local-cluster[4,1,2048]"`,
        { cause: thrown },
      );
    }
    error = error.cause;
  }
  return undefined;
}
