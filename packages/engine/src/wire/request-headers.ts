/**
 * The headers that bind a request to one application and one executor process. The secret does not: applications may
 * share it, their block names are the same, and a port that one of them has released may be taken by another.
 */

export const APPLICATION_HEADER = "x-volley-application";
/** Names the recipient of a request to an executor, and the sender of a request to the driver. */
export const INCARNATION_HEADER = "x-volley-incarnation";

export interface ApplicationCredentials {
  readonly applicationId: string;
  readonly secret: string;
}

/** Returns the headers of every request from or to an executor. */
export function requestHeaders({ applicationId, secret }: ApplicationCredentials, incarnation: string) {
  return { authorization: `Bearer ${secret}`, [APPLICATION_HEADER]: applicationId, [INCARNATION_HEADER]: incarnation };
}
