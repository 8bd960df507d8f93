/**
 * Refuses a captured pool or client when its copy connects. Capture refuses one that holds a socket, but cannot tell an unused
 * one from any other object. Without this check, an action would work or fail depending on what the driver had done before.
 */

import { Socket } from "node:net";
import type { VolleyError } from "@volley/engine/lib/errors.js";
import { runningTaskIo } from "@volley/engine/runtime/task/task-context.js";

/** `refuse` is called before the connection has sent anything, and must end the thread. */
export function refuseCapturedConnections(refuse: (error: VolleyError) => void): void {
  function check(this: Socket): void {
    // An HTTP agent closes its idle sockets by itself, and any response that a task has kept leads to them.
    if (this.listenerCount("agentRemove") > 0) return;
    const error = runningTaskIo()?.state.hooks.checkConnection?.(this);
    if (error === undefined) return;
    // The client is not told, because some would connect again for ever.
    this.removeAllListeners().destroy();
    refuse(error);
  }
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    this.prependOnceListener("connect", check);
    return Reflect.apply(connect, this, args);
  };
}
