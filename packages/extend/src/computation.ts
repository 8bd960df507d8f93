import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { ContextOfRdds } from "@volley/engine/rdd/rdd-context.js";
import { servicesOf } from "./services-of.js";

/** Describes a computation to the web UI. */
export interface ComputationOptions {
  /** The library's name. "sql" and "streaming" have their own pages, and all others are listed under "Algorithms". */
  readonly library: string;
  /** The function that the user called, or the name that the user gave to the computation. */
  readonly name: string;
  /** The user's call. The default is the caller of this function. */
  readonly site?: CallSite | undefined;
  /** A longer description, such as the text of a query. */
  readonly text?: string | undefined;
}

/**
 * Calls `body` as one computation, such as a query or a fit. The web UI shows it as one entry, with its state, its
 * duration, the jobs that `body` runs, and the progress and plans that `body` posts with `postEvent`. `body` receives
 * whether a UI, a report or an event log records them, so that it can skip work that only they need.
 *
 * @example await runComputation(vc, { library: "stats", name: "total" }, () => vc.range(0, 10).sum())
 */
export function runComputation<T>(
  context: ContextOfRdds,
  { library, name, site = new CallSite(name), text }: ComputationOptions,
  body: (isRecorded: boolean) => Promise<T>,
): Promise<T> {
  return servicesOf(context, name).events.runComputation({ library, name, site, text }, body);
}
