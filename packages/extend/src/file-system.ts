import type { FileSystem } from "@volley/engine/rdd/file-system.js";
import type { ContextOfRdds } from "@volley/engine/rdd/rdd-context.js";
import { servicesOf } from "./services-of.js";

/**
 * Returns the driver's access to files, which uses the context's storage options.
 *
 * @example const files = await fileSystem(vc).listFiles("s3://logs/2026-*.jsonl.gz")
 */
export function fileSystem(context: ContextOfRdds): FileSystem {
  return servicesOf(context, "fileSystem").files.fileSystem;
}
