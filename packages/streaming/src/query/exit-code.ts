/** Makes the process exit with status 1 while a query's failure is unhandled, so that a supervisor restarts it. */

const failedQueries = new Set<object>();
/** False if the program had already chosen a failing status, which then stays. */
let ownsExitCode = false;

export function markUnhandled(query: object): void {
  failedQueries.add(query);
  if (process.exitCode) return;
  process.exitCode = 1;
  ownsExitCode = true;
}

/** Call it when the program receives the query's failure. */
export function markHandled(query: object): void {
  if (!failedQueries.delete(query) || failedQueries.size > 0 || !ownsExitCode) return;
  if (process.exitCode === 1) process.exitCode = undefined;
  ownsExitCode = false;
}
