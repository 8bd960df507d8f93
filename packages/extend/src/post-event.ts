import type { ContextOfRdds, LibraryEvent } from "@volley/engine/rdd/rdd-context.js";
import { servicesOf } from "./services-of.js";

/**
 * Adds a progress report, a query plan or a log message to the application's event log. Does nothing once the context has stopped.
 *
 * @example postEvent(vc, { kind: "libraryProgress", library: "ml", id: "fit-1", metrics: { iteration: 3, loss: 0.2 } })
 */
export function postEvent(context: ContextOfRdds, event: LibraryEvent): void {
  servicesOf(context, "postEvent").events.postEvent(event);
}
