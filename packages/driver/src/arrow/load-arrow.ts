/**
 * Loads the installed `apache-arrow` package on first use, so that other programs do not pay for it.
 *
 * The package has separate ES module and CommonJS builds, and the functions of one (`tableToIPC`, `makeData`) do not
 * recognize the data types of the other. A table must therefore be built with the build that the application uses.
 */

import { createRequire } from "node:module";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type * as ApacheArrow from "apache-arrow";

export type Arrow = typeof ApacheArrow;

let required: Arrow | undefined;

/** The CommonJS build. Its enums and predicates such as `DataType.isList` also work for types of other builds. */
export function requireArrow(): Arrow {
  required ??= createRequire(import.meta.url)("apache-arrow") as Arrow;
  return required;
}

/**
 * The build that `schema` was created with. Without a schema, it is the ES module build if Volley was imported, and the
 * CommonJS build if Volley was required. Throws INVALID_ARGUMENT if the schema belongs to neither.
 */
export async function applicationArrow(schema: unknown, importArrow: () => Promise<Arrow> | undefined): Promise<Arrow> {
  for (const load of [importArrow, requireArrow]) {
    const arrow = await load();
    if (arrow === undefined) continue;
    // Not `instanceof`, which is true for the schemas of every build.
    if (schema === undefined || Object.prototype.isPrototypeOf.call(arrow.Schema.prototype, schema as object))
      return arrow;
  }
  return throwInvalid(
    Array.isArray((schema as ApacheArrow.Schema | null)?.fields)
      ? "toArrow: the schema is from another copy of apache-arrow than Volley's; install one version for both (see `npm ls apache-arrow`), and load both packages with import or both with require"
      : 'toArrow: schema must be a Schema of apache-arrow, such as new Schema([new Field("id", new Int32())])',
  );
}
