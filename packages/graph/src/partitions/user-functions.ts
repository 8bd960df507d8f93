/**
 * Adapts the user's functions, so that each may modify the attributes and messages that it is given. Volley's own
 * algorithms modify nothing that is shared, and run without these copies.
 */

import { VolleyError } from "volley";
import { copyRow } from "volley/internal";
import type { EdgeContext, Messaging } from "./types.js";

/** Copies each result, because `f` may return one object for several vertices or edges. */
export function withOwnResults<A extends unknown[], R>(f: (...args: A) => R): (...args: A) => R {
  return (...args) => ownResultOf(f, args);
}

/** Closures call top-level functions like this one, which are sent to tasks by name, and not imports. */
function ownResultOf<A extends unknown[], R>(f: (...args: A) => R, args: A): R {
  return copyRow(f(...args));
}

/** Calls a vertex program with its own copy of the initial message. */
export function startVertex<Id, V, M>(vprog: (id: Id, attr: V, message: M) => V, message: M, id: Id, attr: V): V {
  return vprog(id, attr, copyRow(message));
}

/**
 * Returns a function that calls the user's `sendMsg` with the current contents of `edge`. Every receiver gets its own
 * message. Unless `sendMsg` is known to only read them, every call also gets its own attributes of the two vertices, which
 * all their edges share.
 */
export function bindUserSendMsg<Id, V, E, M>(
  edge: EdgeContext<Id, V, E, M>,
  sendMsg: Messaging<Id, V, E, M>["sendMsg"],
  onlyReads: boolean,
): () => void {
  let hasSent = false;
  const own = {
    ...edge,
    sendToSrc(message: M) {
      hasSent = true;
      edge.sendToSrc(copyRow(message));
    },
    sendToDst(message: M) {
      hasSent = true;
      edge.sendToDst(copyRow(message));
    },
  };
  return () => {
    hasSent = false;
    own.srcId = edge.srcId;
    own.dstId = edge.dstId;
    own.attr = edge.attr;
    own.srcAttr = onlyReads ? edge.srcAttr : copyRow(edge.srcAttr);
    own.dstAttr = onlyReads ? edge.dstAttr : copyRow(edge.dstAttr);
    const result: unknown = sendMsg(own);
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
