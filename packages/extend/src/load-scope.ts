import { AsyncLocalStorage } from "node:async_hooks";

/**
 * Tells a source that its RDD is read only once. The signal that is current when the RDD is created is aborted after that
 * read, and the source then releases what it holds for later actions, such as the snapshot of a database.
 *
 * @example const rows = loadScope.run(controller.signal, () => postgresTable(vc, options))
 */
export const loadScope = new AsyncLocalStorage<AbortSignal>();
