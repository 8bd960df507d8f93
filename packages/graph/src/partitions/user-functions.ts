/**
 * Adapts the user's functions, so that each may modify the attributes and messages that it is given. Volley's own
 * algorithms modify nothing that is shared, and run without these copies.
 */

import { VolleyError } from "volley";
import { copyRow } from "volley/extend";
import type { Messaging } from "./types.js";

/** Copies each result, because `f` may return one object for several vertices or edges. */
export function withOwnResults<A extends unknown[], R>(f: (...args: A) => R): (...args: A) => R {
  return (...args) => copyRow(f(...args));
}

/**
 * Gives every receiver its own message. Unless `sendMsg` is known to only read them, every call also gets its own
 * attributes of the two vertices, which all their edges share.
 */
export function withOwnMessages<Id, V, E, M>(
  sendMsg: Messaging<Id, V, E, M>["sendMsg"],
  onlyReads: boolean,
): Messaging<Id, V, E, M>["sendMsg"] {
  return (edge) => {
    let hasSent = false;
    const result: unknown = sendMsg({
      srcId: edge.srcId,
      dstId: edge.dstId,
      attr: edge.attr,
      srcAttr: onlyReads ? edge.srcAttr : copyRow(edge.srcAttr),
      dstAttr: onlyReads ? edge.dstAttr : copyRow(edge.dstAttr),
      sendToSrc(message) {
        hasSent = true;
        edge.sendToSrc(copyRow(message));
      },
      sendToDst(message) {
        hasSent = true;
        edge.sendToDst(copyRow(message));
      },
    });
    if (!hasSent && holdsMessages(result))
      throw new VolleyError(
        "INVALID_ARGUMENT",
        "sendMsg returned its messages, which does not send them; call edge.sendToDst(message) or edge.sendToSrc(message)",
      );
  };
}

function holdsMessages(result: unknown): boolean {
  if (typeof result !== "object" || result === null) return false;
  return !Array.isArray(result) || result.length > 0;
}
